package akkord.protocol.services.node;

import java.util.function.Supplier;

/**
 * One row of a node's table of doors.
 *
 * @param name for the log and for errors, such as "the Kafka port"
 * @param isOn if false, {@code prepare} is never called
 * @param prepare write it as a lambda, because a method reference loads its class even if the door is off
 */
public record DoorRow(String name, boolean isOn, Preparation prepare) {

    /** Does everything that needs no open port. Runs on its own thread while the node joins its cluster. */
    @FunctionalInterface
    public interface Preparation {

        /** @param services blocks until the services exist; they are built on another thread at the same time */
        Door prepare(Supplier<OwnServices> services);
    }
}
