package akkord.protocol.services.fetch;

/** Passes one partition's records to a reader inside the node, until an error. Any thread. */
public interface Tail {

    /** Passes on the records that are being gathered. */
    void hurry();

    /** A read that is under way may still reach the reader. */
    void close();
}
