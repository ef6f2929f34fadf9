package akkord.protocol.door.amqp.v091;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.door.amqp.v091.channel.Output;
import akkord.protocol.net.DoorConnection;
import io.netty.channel.Channel;
import java.util.concurrent.Future;

/**
 * Sends heartbeats on an idle connection, and closes that of a client that is silent for two intervals. It counts timer ticks instead
 * of time, so a pause of the node does not make all its clients look silent. Event loop only.
 */
final class Heartbeats {

    /** A tick is half an interval. */
    private static final int SILENT_TICKS_MAX = 4;

    private final DoorConnection connection;
    private final Output output;
    private long writesAtLastTick;
    private int silentTicks;

    Heartbeats(DoorConnection connection, Output output) {
        this.connection = connection;
        this.output = output;
    }

    /** @param seconds 0 for no heartbeats */
    void start(int seconds) {
        if (seconds == 0) return;
        Channel socket = connection.channel();
        long millis = 500L * seconds;
        Future<?> timer = socket.eventLoop().scheduleWithFixedDelay(() -> tick(seconds), millis, millis, MILLISECONDS);
        socket.closeFuture().addListener(closed -> timer.cancel(false));
    }

    void heard() {
        silentTicks = 0;
    }

    private void tick(int seconds) {
        if (connection.isClosing()) return;
        if (output.writes() == writesAtLastTick && output.isWritable()) {
            output.heartbeat();
            output.flush();
        }
        writesAtLastTick = output.writes();
        // A client that reads is not blamed while the node does not read. One that does not read may be the reason for
        // the pause.
        if (connection.isPaused() && output.isWritable()) silentTicks = 0;
        else if (silentTicks++ == SILENT_TICKS_MAX)
            connection.abort("it has sent no heartbeat for " + 2 * seconds + " s");
    }
}
