export interface Poll {
  stop(): void;
}

/** Calls `look` at an interval, but not while its previous call still runs. */
export function poll(intervalMs: number, look: () => Promise<void>): Poll {
  let running: Promise<void> | null = null;
  const timer = setInterval(() => {
    running ??= look().finally(() => {
      running = null;
    });
  }, intervalMs);
  return { stop: () => clearInterval(timer) };
}
