package akkord.protocol.door.amqp.v091.core;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.CHANNEL_ERROR;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.NOT_FOUND;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.PRECONDITION_FAILED;

import akkord.protocol.door.amqp.v091.frame.MethodId;

/**
 * The phase and mode of a channel, which decide what happens to its next command.
 *
 * <pre>
 * NEW --channel.open--> OPEN --channel.close----------------------------> CLOSED
 *                         \---error--> CLOSING --channel.close-ok------->
 * </pre>
 */
public final class ChannelState {

    private enum Phase {
        NEW,
        OPEN,
        CLOSING,
        CLOSED
    }

    public enum Mode {
        PLAIN,
        CONFIRM,
        TRANSACTION
    }

    /** The way in which the channel handles a command. */
    public enum Handling {
        /** Starts at once, while earlier publishes are in flight. */
        PIPELINED,
        /** Starts when the earlier commands have taken effect, and holds up the later ones. */
        IN_TURN,
        DISCARDED
    }

    private Phase phase = Phase.NEW;
    private Mode mode = Mode.PLAIN;
    private String lastQueue = "";

    /** @throws AmqpException if the method is not allowed in this phase */
    public Handling handling(MethodId id) {
        return switch (phase) {
            case NEW, CLOSED -> {
                // Both peers may close at the same moment, so a close-ok can outlive its channel.
                if (id == MethodId.CHANNEL_CLOSE_OK) yield Handling.DISCARDED;
                if (id == MethodId.CHANNEL_OPEN && phase == Phase.NEW) yield Handling.IN_TURN;
                throw CHANNEL_ERROR.because("expected channel.open, not " + id);
            }
            case OPEN ->
                switch (id) {
                    case CHANNEL_OPEN -> throw CHANNEL_ERROR.because("the channel is open already");
                    case CHANNEL_CLOSE_OK -> Handling.DISCARDED;
                    case BASIC_PUBLISH, BASIC_ACK, BASIC_NACK, BASIC_REJECT -> Handling.PIPELINED;
                    default -> Handling.IN_TURN;
                };
            case CLOSING ->
                id == MethodId.CHANNEL_CLOSE || id == MethodId.CHANNEL_CLOSE_OK ? Handling.IN_TURN : Handling.DISCARDED;
        };
    }

    public void opened() {
        phase = Phase.OPEN;
    }

    /** False if the channel was not open, so that the error is not reported. */
    public boolean failed() {
        if (phase != Phase.OPEN) return false;
        phase = Phase.CLOSING;
        return true;
    }

    /** A channel that has sent its own close still waits for the client's close-ok. */
    public void closedByClient() {
        if (phase == Phase.OPEN) phase = Phase.CLOSED;
    }

    public void closeConfirmed() {
        phase = Phase.CLOSED;
    }

    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /** Whether the channel's number is free. */
    public boolean isUnused() {
        return phase == Phase.NEW || phase == Phase.CLOSED;
    }

    public Mode mode() {
        return mode;
    }

    public void select(Mode wanted) {
        if (mode != Mode.PLAIN && mode != wanted)
            throw PRECONDITION_FAILED.because("a channel cannot have both publisher confirms and transactions");
        mode = wanted;
    }

    public void requireTransaction() {
        if (mode != Mode.TRANSACTION)
            throw PRECONDITION_FAILED.because("the channel is not transactional: send tx.select first");
    }

    public void declared(String queue) {
        lastQueue = queue;
    }

    /** An empty name stands for the queue that the channel declared last. */
    public String queue(String name) {
        if (!name.isEmpty()) return name;
        if (lastQueue.isEmpty())
            throw NOT_FOUND.because("the queue's name is empty, and the channel has declared none");
        return lastQueue;
    }
}
