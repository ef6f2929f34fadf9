package akkord.sharding.backup.cluster;

import akkord.protocol.time.Backoff;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Retries a step with backoff for as long as a cluster needs to recover from the loss of a node. */
public final class Retries {

    private static final Duration AT_MOST = Duration.ofMinutes(2);
    private static final Backoff BACKOFF = new Backoff(200, 10_000);

    private Retries() {}

    public interface Step<T> {
        T run() throws IOException, InterruptedException;
    }

    /** The step may succeed when it is run again. */
    public static final class NotNowException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotNowException(String sentence) {
            super(sentence);
        }
    }

    public static <T> T of(Step<T> step) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + AT_MOST.toNanos();
        for (long pause = BACKOFF.minMillis(); ; pause = BACKOFF.after(pause)) {
            try {
                return step.run();
            } catch (ServerRefusedException | NotNowException failed) {
                if (failed instanceof ServerRefusedException refused && !isTransient(refused)) throw refused;
                if (System.nanoTime() - deadline > 0)
                    throw new BackupException(
                            "Gave up after " + AT_MOST.toMinutes() + " minutes: " + failed.getMessage(), failed);
            }
            TimeUnit.MILLISECONDS.sleep(pause);
        }
    }

    public static boolean isTransient(ServerRefusedException refused) {
        return refused.code() == Status.Code.UNAVAILABLE || refused.code() == Status.Code.DEADLINE_EXCEEDED;
    }
}
