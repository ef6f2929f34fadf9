package akkord.protocol.door.kafka.peer;

import akkord.protocol.partition.CompactionProgress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Carries {@link CompactionProgress} in a tagged field (KIP-482) of a partition in a follower's fetch and in its response. Older
 * nodes skip the field. It is left out for partitions that are not compacted.
 */
public final class CompactionTag {

    /** Kafka numbers its own tags from 0. */
    private static final int TAG = 10_000;

    private static final int BYTES = 2 * Long.BYTES;

    private CompactionTag() {}

    /** Adds the field to {@code partition}, and returns that. */
    public static <M extends Message> M write(M partition, CompactionProgress progress) {
        if (progress.equals(CompactionProgress.NONE)) return partition;
        ByteBuffer data =
                ByteBuffer.allocate(BYTES).putLong(progress.compactedBelow()).putLong(progress.wantedBelow());
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, data.array()));
        return partition;
    }

    /** {@link CompactionProgress#NONE} if the field is missing or too short. Later versions may append to it. */
    public static CompactionProgress read(Message partition) {
        List<RawTaggedField> fields = partition.unknownTaggedFields();
        for (int i = 0; i < fields.size(); i++) {
            RawTaggedField field = fields.get(i);
            if (field.tag() != TAG || field.size() < BYTES) continue;
            ByteBuffer data = ByteBuffer.wrap(field.data());
            return new CompactionProgress(data.getLong(), data.getLong());
        }
        return CompactionProgress.NONE;
    }
}
