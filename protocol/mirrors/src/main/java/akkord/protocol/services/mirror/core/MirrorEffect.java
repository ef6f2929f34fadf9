package akkord.protocol.services.mirror.core;

import akkord.protocol.metadata.MirroredTopic;
import java.nio.ByteBuffer;

/** The work that {@link PartitionMirror} gives its shell. The first three are answered with {@link PartitionMirror#onDone}. */
public sealed interface MirrorEffect {

    /** See {@code PartitionCommand.AppendCopied}. */
    record Append(ByteBuffer batches, int bytes, long logEndOffset, long startOffset, long endOffset)
            implements MirrorEffect {}

    record DeleteBelow(long offset) implements MirrorEffect {}

    record Truncate(long offset) implements MirrorEffect {}

    /** Has the controller record the stop, so that the next leader copies nothing either. */
    record Stop(MirroredTopic.Stop stop) implements MirrorEffect {}

    /** Has the controller record that the partition needs a {@link KeyAudit}, so that the next leader knows it too. */
    record RequireAudit() implements MirrorEffect {}

    /** Has the controller end the permission to discard and the need for an audit, and begin a new leader epoch. */
    record Realigned() implements MirrorEffect {}

    /** Reports records that the source had deleted before they were copied. */
    record Skipped(long fromOffset, long belowOffset) implements MirrorEffect {}
}
