package akkord.protocol.door.amqp.v091;

import akkord.protocol.door.amqp.v091.frame.FrameLimits;
import akkord.protocol.door.amqp.v091.frame.FrameType;
import akkord.protocol.queue.field.FieldTable;
import com.typesafe.config.Config;

/** The block {@code akkord.amqp} of reference.conf. */
record AmqpSettings(
        FrameLimits frames,
        int frameBytesMax,
        int channelsMax,
        int consumersMax,
        int heartbeatSeconds,
        long inFlightBytesMax) {

    private static final int SHORT_MAX = 0xffff;

    static AmqpSettings from(Config amqp) {
        return new AmqpSettings(
                new FrameLimits(
                        frameBytes(amqp, "login-frame-size-max"),
                        Math.toIntExact(amqp.getBytes("body-size-max")),
                        amqp.getBytes("incomplete-size-max"),
                        Math.min(amqp.getInt("table-depth-max"), FieldTable.DEPTH_MAX)),
                frameBytes(amqp, "frame-size-max"),
                Math.max(1, Math.min(amqp.getInt("channels-max"), SHORT_MAX)),
                amqp.getInt("consumers-max"),
                (int) Math.min(amqp.getDuration("heartbeat").toSeconds(), SHORT_MAX),
                Math.max(1, amqp.getBytes("in-flight-size-max")));
    }

    private static int frameBytes(Config amqp, String name) {
        return Math.max(FrameType.FRAME_BYTES_MIN, Math.toIntExact(amqp.getBytes(name)));
    }
}
