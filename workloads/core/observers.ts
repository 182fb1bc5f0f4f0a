import type { LoadObserver } from "./load.ts";

/** Returns an observer that forwards each event to all given observers in order. */
export const all = (...observers: readonly LoadObserver[]): LoadObserver => ({
  offered: (...told) => {
    for (const one of observers) one.offered(...told);
  },
  sent: (...told) => {
    for (const one of observers) one.sent(...told);
  },
  dropped: (...told) => {
    for (const one of observers) one.dropped(...told);
  },
  completed: (done) => {
    for (const one of observers) one.completed(done);
  },
});
