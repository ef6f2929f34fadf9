package akkord.protocol.queue.keeper;

import akkord.protocol.offsets.Span;
import akkord.protocol.queue.Outcome;
import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/** The outcome of some held messages. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Settlement(Outcome outcome, List<Span> offsets) {}
