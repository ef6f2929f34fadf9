package akkord.protocol.door.mqtt.connection;

import java.util.concurrent.Executor;

/** Runs tasks on a connection's event loop. After each task the connection reads on, if its session has room again. */
interface ConnectionLoop extends Executor {

    /** Event loop only. */
    void after(long delayMillis, Runnable task);

    /** Has the session look for messages. Any thread. */
    void wake();

    /** Has the session look for messages now. Only inside {@link #run}. */
    void advance();

    /** Runs the task now. A bug in it ends the connection. Event loop only. */
    void run(Runnable task);

    /** Takes the places of the large messages that the session is about to get. */
    PacedPayloads payloads();

    /** Disconnects a client whose subscriptions are behind in too many partitions. Any thread. */
    void endAsTooSlow();
}
