package akkord.persistence.log.scrub;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a scrub through all logs, in the order of their names. Known damage is checked first after a restart,
 * since the node may have stopped before repairing it.
 *
 * @param begunMillis the wall-clock time at which the current or last pass began; Long.MIN_VALUE if there was none
 * @param log the log that is being read or comes next, if it still exists; null if the pass is over
 * @param offset where to continue in that log
 * @param damaged the known damage, one place per log
 */
public record ScrubPass(long begunMillis, @Nullable String log, long offset, List<Place> damaged) {

    /** Nothing was ever read. */
    public static final ScrubPass NONE = new ScrubPass(Long.MIN_VALUE, null, 0, List.of());

    /** Sorts before every name. */
    private static final String FIRST = "";

    public ScrubPass {
        damaged = List.copyOf(damaged);
    }

    /** Where to read: a log, and from which offset on. */
    public record Place(String log, long offset) {}

    /**
     * Starts a new pass if the last one is over and either began {@code intervalMillis} ago or the clock was set back.
     */
    public ScrubPass at(long nowMillis, long intervalMillis) {
        boolean due =
                begunMillis == Long.MIN_VALUE || nowMillis < begunMillis || nowMillis - begunMillis >= intervalMillis;
        return log == null && due ? new ScrubPass(nowMillis, FIRST, 0, damaged) : this;
    }

    /** The next place to read among the existing logs; null if there is none. */
    public @Nullable Place next(NavigableSet<String> logs) {
        if (log == null) return null;
        String next = logs.ceiling(log);
        return next == null ? null : new Place(next, next.equals(log) ? offset : 0);
    }

    /** Records that the log has been read below offset {@code to}. */
    public ScrubPass reached(String name, long to) {
        return new ScrubPass(begunMillis, name, to, damaged);
    }

    /** Nothing more is to be read of that log. */
    public ScrubPass finished(String name) {
        return new ScrubPass(begunMillis, name + '\0', 0, damaged);
    }

    /** There is no log left to read. */
    public ScrubPass over() {
        return new ScrubPass(begunMillis, null, 0, damaged);
    }

    public ScrubPass found(Place place) {
        List<Place> known = new ArrayList<>(whole(place.log()).damaged);
        known.add(place);
        return new ScrubPass(begunMillis, log, offset, known);
    }

    /** Nothing is known to be wrong with that log any more. */
    public ScrubPass whole(String name) {
        List<Place> known =
                damaged.stream().filter(place -> !place.log().equals(name)).toList();
        return new ScrubPass(begunMillis, log, offset, known);
    }

    /** As {@link #parse} reads it. Names hold no spaces. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("begun " + begunMillis);
        if (log != null) lines.add("at " + offset + " " + log.replace("\0", " behind"));
        for (Place place : damaged) lines.add("damaged " + place.offset() + " " + place.log());
        return lines;
    }

    /** Returns {@link #NONE} for malformed input. */
    public static ScrubPass parse(List<String> lines) {
        try {
            ScrubPass pass = NONE;
            for (String line : lines) {
                String[] fields = line.split(" ", -1);
                pass = switch (fields[0]) {
                    case "begun" -> new ScrubPass(Long.parseLong(fields[1]), null, 0, List.of());
                    case "at" ->
                        new ScrubPass(
                                pass.begunMillis,
                                fields[2] + (fields.length > 3 ? "\0" : ""),
                                Long.parseLong(fields[1]),
                                List.of());
                    case "damaged" -> pass.found(new Place(fields[2], Long.parseLong(fields[1])));
                    default -> throw new IllegalArgumentException(line);
                };
            }
            return pass;
        } catch (RuntimeException unreadable) {
            return NONE;
        }
    }
}
