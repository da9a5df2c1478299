export interface Poll {
  stop(): void;
}

/** Calls `look` at an interval, but not while its previous call still runs. */
export function poll(intervalMs: number, look: () => Promise<void>): Poll {
  let isLooking = false;
  const timer = setInterval(() => {
    if (isLooking) return;
    isLooking = true;
    void look().finally(() => {
      isLooking = false;
    });
  }, intervalMs);
  return { stop: () => clearInterval(timer) };
}
