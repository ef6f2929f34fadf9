package akkord.protocol.door.postgres.wire;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.ArrayList;
import java.util.List;

/** Which values are binary. No entry means none, and a single entry holds for all values. */
public record Formats(List<Boolean> binary) {

    public static final Formats TEXT = new Formats(List.of());
    public static final Formats BINARY = new Formats(List.of(true));

    public static Formats read(Request bind) {
        List<Boolean> binary = new ArrayList<>();
        for (int left = bind.count(); left > 0; left--) {
            int code = bind.count();
            if (code > 1) throw new SqlFailure(SqlState.PROTOCOL_VIOLATION, "unsupported format code: " + code);
            binary.add(code == 1);
        }
        return new Formats(binary);
    }

    public void checkFits(int values) {
        if (binary.size() > 1 && binary.size() != values)
            throw new SqlFailure(
                    SqlState.PROTOCOL_VIOLATION,
                    "bind message has " + binary.size() + " formats for " + values + " values");
    }

    public boolean isBinary(int index) {
        return !binary.isEmpty() && binary.get(binary.size() == 1 ? 0 : index);
    }
}
