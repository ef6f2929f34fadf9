package akkord.protocol.queue.keeper;

import akkord.protocol.offsets.Span;
import akkord.protocol.queue.MessageTerms;
import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/** Consecutive messages with the same {@link MessageTerms}. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Arrival(long first, long count, int priority, long dueMillis, long expiresMillis) {

    public Span span() {
        return new Span(first, count);
    }

    /** Appends a message, and extends the last arrival if the message continues it. */
    public static void append(List<Arrival> arrivals, long offset, MessageTerms terms) {
        Arrival last = arrivals.isEmpty() ? null : arrivals.get(arrivals.size() - 1);
        boolean continues = last != null
                && last.first + last.count == offset
                && last.priority == terms.priority()
                && last.dueMillis == terms.dueMillis()
                && last.expiresMillis == terms.expiresMillis();
        if (last != null && continues)
            arrivals.set(
                    arrivals.size() - 1,
                    new Arrival(last.first, last.count + 1, last.priority, last.dueMillis, last.expiresMillis));
        else arrivals.add(new Arrival(offset, 1, terms.priority(), terms.dueMillis(), terms.expiresMillis()));
    }
}
