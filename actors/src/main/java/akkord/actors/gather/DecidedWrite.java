package akkord.actors.gather;

import java.util.List;

/**
 * The events to persist, and the action to run once they are persisted.
 *
 * @param parts batches of events, written in order because they are too large for one write; no command is handled in
 *     between
 * @param afterwards sends the replies
 * @param stops whether the actor stops after the write
 * @param confirms whether {@code afterwards} must wait until the journal has confirmed that the actor has no successor,
 *     even if there is nothing to write
 */
public record DecidedWrite<E>(List<List<E>> parts, Runnable afterwards, boolean stops, boolean confirms) {

    public DecidedWrite(List<List<E>> parts, Runnable afterwards, boolean stops) {
        this(parts, afterwards, stops, false);
    }

    /** The same decision, with {@link #confirms} set if {@code needed}. */
    public DecidedWrite<E> confirmedIf(boolean needed) {
        return needed ? new DecidedWrite<>(parts, afterwards, stops, true) : this;
    }

    public static <E> DecidedWrite<E> of(List<E> events, Runnable afterwards) {
        return new DecidedWrite<>(List.of(events), afterwards, false);
    }

    public static <E> DecidedWrite<E> last(List<E> events, Runnable afterwards) {
        return new DecidedWrite<>(List.of(events), afterwards, true);
    }

    List<E> first() {
        return parts.isEmpty() ? List.of() : parts.get(0);
    }

    boolean isLastPart() {
        return parts.size() <= 1;
    }

    DecidedWrite<E> rest() {
        return new DecidedWrite<>(parts.subList(1, parts.size()), afterwards, stops);
    }
}
