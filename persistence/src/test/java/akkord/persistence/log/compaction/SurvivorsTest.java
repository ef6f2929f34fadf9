package akkord.persistence.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.compaction.Survivors.Left;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.RecordSieve;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SurvivorsTest {

    private static final int DELETIONS = 1000;
    private static final long DAY_MILLIS = 86_400_000;

    private final KeyOffsets keys = new KeyOffsets(1 << 20, 0.9, 0, DELETIONS, new Random(1));
    private final Survivors survivors = new Survivors(
            keys,
            DELETIONS,
            new Producers(List.of()),
            new RecordSieve(1 << 20),
            System.currentTimeMillis(),
            DAY_MILLIS,
            Long.MAX_VALUE);

    /** As small as records can be, and of long ago. */
    private static ByteBuffer deletions() {
        BatchBuilder batch = new BatchBuilder(BatchCompression.NONE, 100);
        for (int i = 0; i < DELETIONS; i++) batch.add(0, ByteString.copyFromUtf8("k"), null, List.of());
        return batch.build();
    }

    @Test
    void aSegmentDoesNotBecomeLargerThanOneCanBe() throws IOException {
        ByteBuffer batch = deletions();
        survivors.intoOneSegment(Integer.MAX_VALUE);
        assertThat(survivors.of(batch, 0, false)).isEqualTo(Left.SAME);
        long most = 0;
        for (long bytes = 1 << 20; bytes <= Integer.MAX_VALUE; bytes += 1 << 20) {
            survivors.intoOneSegment(bytes);
            if (survivors.of(batch, 0, false) == Left.CHANGED) most = bytes;
        }
        assertThat(most)
                .as("a segment has so many bytes if nobody says another size")
                .isGreaterThan(1 << 30);
        survivors.intoOneSegment(most);
        assertThat(survivors.of(batch, 0, false)).isEqualTo(Left.CHANGED);
        double growth = (double) RecordBatch.sizeInBytes(survivors.changed(), 0) / batch.limit();
        assertThat(most * growth).isLessThan(Integer.MAX_VALUE);
    }
}
