package akkord.protocol.door.postgres.session;

import akkord.protocol.door.postgres.wire.BinaryValues;
import akkord.protocol.door.postgres.wire.Formats;
import akkord.protocol.door.postgres.wire.Request;
import akkord.protocol.door.postgres.wire.TypeOids;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A prepared statement. It is planned anew for each execution, since a topic's columns and offsets change. */
final class Prepared {

    private static final int PARAMETERS_MAX = 65_535;
    private static final int PARAMETER_BYTES = 24;

    final Command command;
    final long bytes;

    /** By parameter. */
    final List<Integer> oids = new ArrayList<>();

    /** The parameters that the client has left untyped, and that were described as {@code text}. */
    private final BitSet inferredTexts = new BitSet();

    /** The columns that the client was last told, and on which it relies if it does not ask again. */
    @Nullable
    List<SqlColumn> described;

    /** Reads the message Parse after the statement's name. */
    Prepared(Request parse) {
        String text = parse.string();
        if (Lexer.statements(text).size() > 1)
            throw new SqlFailure(SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
        command = CommandParser.parse(text, 0);
        for (int left = parse.count(); left > 0; left--) oids.add(parse.int32());
        oids.forEach(TypeOids::name);
        for (Tokens in = new Tokens(text); !in.atEnd(); ) {
            Token token = in.next();
            if (token.kind() != Token.Kind.PARAMETER || token.text().length() > 5) continue;
            int number = Math.min(PARAMETERS_MAX, Integer.parseInt(token.text()));
            while (oids.size() < number) oids.add(TypeOids.UNSPECIFIED);
            // The engine would call it int8.
            if (number > 0 && oids.get(number - 1) == TypeOids.UNSPECIFIED && in.accept("::", TypeOids.OID_NAME))
                oids.set(number - 1, TypeOids.oid(TypeOids.OID_NAME + (in.accept("[") ? SqlType.ARRAY : "")));
        }
        bytes = 2L * parse.size() + (long) PARAMETER_BYTES * oids.size();
    }

    /** With their types and without values. */
    List<SqlParameter> parameters() {
        return oids.stream()
                .map(oid ->
                        SqlParameter.newBuilder().setType(TypeOids.name(oid)).build())
                .toList();
    }

    /** Takes over the types that the engine has inferred, since the client will encode its values by them. */
    void infer(List<String> types) {
        for (int i = 0; i < oids.size(); i++)
            if (TypeOids.name(oids.get(i)).isEmpty()) {
                String type = i < types.size() ? types.get(i) : "text";
                oids.set(i, TypeOids.oid(type));
                inferredTexts.set(i, type.equals("text"));
            }
    }

    /** Reads the parameters of the message Bind. */
    List<SqlParameter> bind(Request bind) {
        Formats formats = Formats.read(bind);
        int count = bind.count();
        if (count != oids.size())
            throw new SqlFailure(
                    SqlState.PROTOCOL_VIOLATION,
                    "bind message supplies " + count + " parameters, but the prepared statement requires "
                            + oids.size());
        formats.checkFits(count);
        List<SqlParameter> parameters = new ArrayList<>();
        long chars = 0;
        for (int i = 0; i < count; i++) {
            // Beside a char(n), an untyped parameter is compared as a varchar is.
            SqlParameter.Builder parameter = SqlParameter.newBuilder()
                    .setType(inferredTexts.get(i) ? "varchar" : TypeOids.parameterName(oids.get(i)));
            byte[] value = bind.value();
            if (value != null)
                parameter.setText(formats.isBinary(i) ? BinaryValues.read(oids.get(i), value) : Request.utf8(value));
            chars += parameter.getText().length();
            BinaryValues.checkGrowth(chars, bind.size());
            parameters.add(parameter.build());
        }
        return parameters;
    }
}
