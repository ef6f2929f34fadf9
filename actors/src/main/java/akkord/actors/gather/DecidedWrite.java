package akkord.actors.gather;

import java.util.List;

/**
 * What was decided, and what may be done once it is on record.
 *
 * @param parts are written one after the other, because they are too much for one write; nothing is decided in between
 * @param afterwards answers those who have asked
 * @param stops whether the actor ends then
 */
public record DecidedWrite<E>(List<List<E>> parts, Runnable afterwards, boolean stops) {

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
