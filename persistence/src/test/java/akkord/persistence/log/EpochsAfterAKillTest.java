package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.checkpoint.EpochEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where epochs begin is written down only now and then: what a killed process had not written is in its batches. */
class EpochsAfterAKillTest {

    @TempDir
    Path folder;

    private Path killed;

    @BeforeEach
    void aPlaceForWhatIsLeft() {
        killed = folder.resolve("killed");
    }

    private static void append(LogFixture f, int epoch, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            long at = f.log.logEndOffset();
            f.log.append(new ByteBuffer[] {Batches.batch(at, 2, LogFixture.PAYLOAD, 1000, epoch)}, epoch);
        }
    }

    @Test
    void anEpochSinceTheLastCheckpointIsKnown() throws IOException {
        try (LogFixture f = new LogFixture(folder.resolve("live"), Map.of())) {
            append(f, 3, 3);
            f.environment.checkpoint();
            append(f, 5, 2);
            append(f, 8, 1);
            try (LogFixture after = f.killed(killed)) {
                assertThat(after.log.endOffsetForEpoch(4)).isEqualTo(new EpochEnd(3, 6));
                assertThat(after.log.endOffsetForEpoch(5)).isEqualTo(new EpochEnd(5, 10));
                assertThat(after.log.latestEpoch()).isEqualTo(8);
            }
        }
    }

    @Test
    void anEpochThatWasCutSinceTheLastCheckpointIsForgotten() throws IOException {
        try (LogFixture f = new LogFixture(folder.resolve("live"), Map.of())) {
            append(f, 3, 3);
            append(f, 5, 2);
            append(f, 7, 1);
            f.environment.checkpoint();
            f.log.truncateTo(8);
            append(f, 9, 3);
            try (LogFixture after = f.killed(killed)) {
                assertThat(after.log.endOffsetForEpoch(7)).isEqualTo(new EpochEnd(5, 8));
                assertThat(after.log.endOffsetForEpoch(9)).isEqualTo(new EpochEnd(9, 14));
            }
        }
    }

    /** A controller whose journal was restored from a copy counts its leaders' epochs from there. */
    @Test
    void recordsOfALeaderWhoseEpochIsLowerThanItsFormersStay() throws IOException {
        try (LogFixture f = new LogFixture(folder.resolve("live"), Map.of())) {
            append(f, 9, 3);
            f.environment.checkpoint();
            append(f, 4, 2);
            append(f, 5, 2);
            try (LogFixture after = f.killed(killed)) {
                assertThat(after.readAll()).isEqualTo(14);
                append(after, 5, 1);
                try (LogFixture again = after.killed(folder.resolve("again"))) {
                    assertThat(again.readAll()).isEqualTo(16);
                }
            }
        }
    }
}
