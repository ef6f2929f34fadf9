package akkord.protocol.services.fetch;

/** Passes one partition's records to a reader inside the node, until an error. Any thread. */
public interface Tail {

    /** How long the records that follow a read may wait for further ones. Call {@link #hurry} when it drops to 0. Any thread. */
    interface Gathering {
        Gathering NONE = () -> 0;

        long nanos();
    }

    /** Passes on the records that are being gathered. */
    void hurry();

    /** A read that is under way may still reach the reader. */
    void close();
}
