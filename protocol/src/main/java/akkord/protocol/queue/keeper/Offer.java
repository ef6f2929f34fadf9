package akkord.protocol.queue.keeper;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.Collection;
import java.util.List;

/**
 * Consecutive messages with the same history, for a consumer or a browser.
 *
 * @param mark 0 if they were never delivered, and otherwise one more than the number of their failed deliveries
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Offer(long first, long count, int mark) {

    public boolean redelivered() {
        return mark > 0;
    }

    public int failures() {
        return Math.max(0, mark - 1);
    }

    /** Appends a message, and extends the last offer if the message continues it. */
    public static void append(List<Offer> offers, long offset, int mark) {
        Offer last = offers.isEmpty() ? null : offers.get(offers.size() - 1);
        if (last != null && last.first + last.count == offset && last.mark == mark)
            offers.set(offers.size() - 1, new Offer(last.first, last.count + 1, mark));
        else offers.add(new Offer(offset, 1, mark));
    }

    /** Splits offers into one for each message. */
    public static void addSingly(List<Offer> offers, Collection<Offer> to) {
        for (Offer offer : offers)
            for (long index = 0; index < offer.count; index++) to.add(new Offer(offer.first + index, 1, offer.mark));
    }
}
