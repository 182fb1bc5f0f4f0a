/** The kubelet needs an inotify instance for each log that is followed. Many distributions allow only 128 of them. */

/** The error with which the kubelet ends a log stream if no instance is left. */
export const inotifyExhausted = "failed to create fsnotify watcher: too many open files";

export const raiseInotifyLimit = "sudo sysctl -w fs.inotify.max_user_instances=1024";
