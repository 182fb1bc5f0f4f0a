import type { LoadObserver } from "./load.ts";

/** Returns an observer that forwards each event to all given observers in order. */
export const combineObservers = (...observers: readonly LoadObserver[]): LoadObserver => ({
  offered: (...args) => {
    for (const one of observers) one.offered(...args);
  },
  sent: (...args) => {
    for (const one of observers) one.sent(...args);
  },
  dropped: (...args) => {
    for (const one of observers) one.dropped(...args);
  },
  completed: (done) => {
    for (const one of observers) one.completed(done);
  },
});
