package akkord.protocol.door.amqp;

import akkord.protocol.net.DoorConnection;
import io.netty.channel.ChannelHandler;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * A version of AMQP on the shared port.
 *
 * @param accepts tests a protocol header, given as one big-endian number
 * @param handler makes the handler of a connection. It is added to the end of the pipeline, and reads the protocol header first.
 */
record AmqpVersion(LongPredicate accepts, Function<DoorConnection, ChannelHandler> handler) {

    /** "AMQP", 0, 0, 9, 1. */
    static final long HEADER_0_9_1 = 0x414d5150_00000901L;

    /** "AMQP", the layer, 1, 0, 0. */
    private static final long HEADER_1_0 = 0x414d5150_00010000L;

    private static final long LAYER_MASK = 0xff000000L;

    static boolean is091(long header) {
        return header == HEADER_0_9_1;
    }

    /** True for every layer: plain AMQP, TLS and SASL. */
    static boolean is10(long header) {
        return (header & ~LAYER_MASK) == HEADER_1_0;
    }
}
