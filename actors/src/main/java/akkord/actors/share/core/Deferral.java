package akkord.actors.share.core;

import akkord.protocol.offsets.Span;
import com.fasterxml.jackson.annotation.JsonFormat;

/** Offsets that no member may acquire before a time of the wall clock. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Deferral(long first, long last, int deliveries, long dueMillis) {

    Span span() {
        return new Span(first, last - first + 1);
    }
}
