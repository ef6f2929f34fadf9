package akkord.protocol.services.sql.process;

import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.sql.Tokens;
import java.util.regex.Pattern;

/** Decides which statements get an engine process of their own, so that killing it for their memory interrupts no other. */
final class Isolation {

    /** The functions whose result can be far larger than a record. DuckDB cannot spill it, and does not count all of it. */
    private static final Pattern UNBOUNDED = Pattern.compile(
            "repeat|[lr]pad|range|generate_series|(list|array)_resize|bitstring|bar|list|listagg|\\w+_agg|group_concat|json_group_\\w+|histogram");

    private Isolation() {}

    static boolean isNeeded(RunStatement run) {
        return !run.hasLive()
                || run.getHasExceededMemory()
                || isUnbounded(run.getRequest().getStatement())
                || run.getCheckpoint().getViewsMap().values().stream().anyMatch(Isolation::isUnbounded);
    }

    private static boolean isUnbounded(String query) {
        for (Tokens in = new Tokens(query); !in.atEnd(); in.next())
            if (in.peek(0).is("recursive")
                    || (in.peek(1).is("(")
                            && UNBOUNDED.matcher(in.peek(0).name()).matches())) return true;
        return false;
    }
}
