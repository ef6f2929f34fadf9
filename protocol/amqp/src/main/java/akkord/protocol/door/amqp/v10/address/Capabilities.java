package akkord.protocol.door.amqp.v10.address;

import java.util.Arrays;
import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

/** The capabilities by which JMS clients describe a source or a target. */
public final class Capabilities {

    public static final Symbol TOPIC = Symbol.valueOf("topic");
    public static final Symbol TEMPORARY_TOPIC = Symbol.valueOf("temporary-topic");
    public static final Symbol SHARED = Symbol.valueOf("shared");

    /** The subscription's name does not depend on the container id. */
    public static final Symbol GLOBAL = Symbol.valueOf("global");

    private Capabilities() {}

    public static boolean has(Symbol @Nullable [] capabilities, Symbol wanted) {
        return capabilities != null && Arrays.asList(capabilities).contains(wanted);
    }

    public static boolean isTopic(Symbol @Nullable [] capabilities) {
        return has(capabilities, TOPIC) || has(capabilities, TEMPORARY_TOPIC);
    }
}
