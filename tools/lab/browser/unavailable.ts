/** Returns a function for something that a browser cannot do. The lab offers no setting that would call it. */
export const unavailable = (what: string) =>
  function fail(): never {
    throw new Error(`a browser has no ${what}`);
  };
