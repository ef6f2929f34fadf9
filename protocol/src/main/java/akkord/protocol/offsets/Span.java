package akkord.protocol.offsets;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;
import java.util.function.LongConsumer;

/** Consecutive offsets. Serialized without field names, because there may be thousands. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Span(long first, long count) {

    /** The offset after the last one. */
    public long end() {
        return first + count;
    }

    /** Appends an offset, and extends the last span if the offset continues it. */
    public static void append(List<Span> spans, long offset) {
        int last = spans.size() - 1;
        if (last >= 0 && spans.get(last).end() == offset)
            spans.set(last, new Span(spans.get(last).first, spans.get(last).count + 1));
        else spans.add(new Span(offset, 1));
    }

    public static void forEach(List<Span> spans, LongConsumer action) {
        for (Span span : spans) for (long offset = span.first; offset < span.end(); offset++) action.accept(offset);
    }
}
