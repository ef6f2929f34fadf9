package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.Reason;

/** The result of writing a message. */
public sealed interface Outcome {

    Outcome WRITTEN = new Written(-1);

    /**
     * The message is on all in-sync replicas.
     *
     * @param offset of the last record of its batch; -1 if it is unknown
     */
    record Written(long offset) implements Outcome {}

    /** The message was not written, and a retry would be refused too. */
    record Refused(Reason reason) implements Outcome {}

    /** The message may have been written. */
    record Unknown(String why) implements Outcome {}
}
