/** The outcome of an operation whose time ran out while it waited for one of the driver's connections to a responsive member. */
export const driverQueueCode = "driver_queue";
