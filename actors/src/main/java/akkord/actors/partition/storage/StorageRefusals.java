package akkord.actors.partition.storage;

import akkord.persistence.folders.FolderFailedException;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.SystemError;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;

/** The errors that clients get for storage failures. */
public final class StorageRefusals {

    private StorageRefusals() {}

    public static Refusal cannotWrite(TopicPartition partition, Path folder, IOException cause) {
        return storage(
                SystemError.DISK_FULL.caused(cause)
                        ? "no space left on " + folder + ": " + partition
                                + " can be read, and written again as soon as there is space"
                        : partition + " cannot be written in " + folder + ": " + cause);
    }

    public static Refusal cannotOpen(TopicPartition partition, IOException cause) {
        return storage(partition + " is offline, its log cannot be opened: " + cause.getMessage());
    }

    /** After a failed flush the contents of the disk are unknown: the kernel may have dropped the pages. */
    public static Refusal cannotFlush(TopicPartition partition, Path folder, Throwable cause) {
        if (cause instanceof FolderFailedException) return storage(partition + " is offline: " + cause.getMessage());
        return storage(partition + " is offline, " + folder + " could not be flushed to the disk: " + cause
                + "; restart the node when the disk is well");
    }

    public static Refusal damaged(TopicPartition partition, DamagedLogException cause) {
        return damaged(partition, String.valueOf(cause.getMessage()));
    }

    public static Refusal damaged(TopicPartition partition, String what) {
        return storage(partition + " is offline: " + what);
    }

    public static Refusal copiedAnew(TopicPartition partition) {
        return storage(partition + " was damaged on this node and is copied anew; refresh the metadata");
    }

    public static Refusal failed(TopicPartition partition, Throwable cause) {
        return new Refusal(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                partition + " is offline after an unexpected failure and will be opened again: " + cause);
    }

    public static Refusal closed(TopicPartition partition) {
        return new Refusal(
                ErrorCode.NOT_LEADER_OR_FOLLOWER, partition + " was closed on this node; refresh the metadata");
    }

    private static Refusal storage(String what) {
        return new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, what);
    }
}
