package akkord.protocol.door.amqp.v091.frame;

/** The constants of the frame format: a type, a channel, the payload's size, the payload, and an end marker. */
public final class FrameType {

    public static final int METHOD = 1;
    public static final int HEADER = 2;
    public static final int BODY = 3;
    public static final int HEARTBEAT = 8;

    /** The smallest frame-max that a peer may ask for. */
    public static final int FRAME_BYTES_MIN = 4096;

    static final int END = 0xce;
    static final int PREFIX_BYTES = 7;
    static final int OVERHEAD_BYTES = PREFIX_BYTES + 1;

    private FrameType() {}
}
