package akkord.protocol.engine.topic;

import akkord.protocol.grpc.v1.FetchedRecord;
import org.jspecify.annotations.Nullable;

/** Records of one topic, in order within each partition. */
public interface RecordCursor extends AutoCloseable {

    /** Null at the end. */
    @Nullable
    FetchedRecord next();

    /** Of the last record. */
    int partition();

    /** Allows the records to be empty, for a scan that only counts them. */
    default void omitContents() {}

    @Override
    void close();
}
