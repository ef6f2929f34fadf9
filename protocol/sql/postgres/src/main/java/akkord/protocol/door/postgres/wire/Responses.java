package akkord.protocol.door.postgres.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the server's messages. They are gathered in one buffer until {@link #flush}. Event loop only. */
public final class Responses {

    /** The requests of the message {@code Authentication}. */
    public enum Authentication {
        OK(0),
        CLEARTEXT_PASSWORD(3),
        SASL(10),
        SASL_CONTINUE(11),
        SASL_FINAL(12);

        private final int code;

        Authentication(int code) {
            this.code = code;
        }
    }

    /** The messages without a body. */
    public enum Signal {
        PARSE_COMPLETE('1'),
        BIND_COMPLETE('2'),
        CLOSE_COMPLETE('3'),
        NO_DATA('n'),
        PORTAL_SUSPENDED('s'),
        EMPTY_QUERY('I'),
        COPY_DONE('c');

        private final char type;

        Signal(char type) {
            this.type = type;
        }
    }

    private static final int GATHERED_BYTES_MAX = 32 << 10;

    private final Channel channel;
    private @Nullable ByteBuf gathered;

    public Responses(Channel channel) {
        this.channel = channel;
    }

    /** Must follow every batch of messages, also on a closed connection, where it releases the buffer. */
    public void flush() {
        ByteBuf bytes = gathered;
        gathered = null;
        if (bytes != null) channel.writeAndFlush(bytes);
    }

    /** The answer to a request for encryption. */
    public void letter(char answer) {
        buffer().writeByte(answer);
    }

    public void signal(Signal signal) {
        message(signal.type, body -> {});
    }

    public void authentication(Authentication request, String data) {
        message('R', body -> body.writeInt(request.code).writeCharSequence(data, UTF_8));
    }

    /** Offers version 3.0, without any of these protocol options. */
    public void negotiateVersion(int version, List<String> unknownOptions) {
        message('v', body -> {
            body.writeInt(version).writeInt(unknownOptions.size());
            unknownOptions.forEach(option -> string(body, option));
        });
    }

    public void parameterStatus(String name, String value) {
        message('S', body -> string(string(body, name), value));
    }

    /** @param key the process id in its upper half, the secret in its lower */
    public void backendKey(long key) {
        message('K', body -> body.writeLong(key));
    }

    public void readyForQuery(char transactionStatus) {
        message('Z', body -> body.writeByte(transactionStatus));
    }

    public void commandComplete(String tag) {
        message('C', body -> string(body, tag));
    }

    public void parameterDescription(List<Integer> oids) {
        message('t', body -> {
            body.writeShort(oids.size());
            oids.forEach(body::writeInt);
        });
    }

    public void rowDescription(List<SqlColumn> columns, Formats formats) {
        message('T', body -> {
            body.writeShort(columns.size());
            for (int i = 0; i < columns.size(); i++) {
                String type = columns.get(i).getType();
                int length = SqlType.isArray(type) ? -1 : TypeOids.element(type).bytes();
                // no table, no column number, and no type modifier
                string(body, columns.get(i).getName()).writeInt(0).writeShort(0);
                body.writeInt(TypeOids.oid(type))
                        .writeShort(length)
                        .writeInt(-1)
                        .writeShort(formats.isBinary(i) ? 1 : 0);
            }
        });
    }

    public void dataRow(SqlRow row, List<SqlColumn> columns, Formats formats) {
        message('D', body -> {
            body.writeShort(row.getValuesCount());
            for (int i = 0; i < row.getValuesCount(); i++) {
                SqlValue value = row.getValues(i);
                int start = body.writeInt(-1).writerIndex();
                if (!value.hasText()) continue;
                if (formats.isBinary(i)) BinaryValues.write(columns.get(i).getType(), value.getText(), body);
                else body.writeCharSequence(value.getText(), UTF_8);
                body.setInt(start - Integer.BYTES, body.writerIndex() - start);
            }
        });
    }

    public void copyOut(int columns) {
        message('H', body -> body.writeByte(0).writeShort(columns).writeZero(Short.BYTES * columns));
    }

    public void copyData(String line) {
        message('d', body -> body.writeCharSequence(line, UTF_8));
    }

    public void warning(String text) {
        message('N', body -> report(body, "WARNING", "01000", text).writeByte(0));
    }

    public void error(SqlFailure failure) {
        failure("ERROR", failure);
    }

    /** An error after which the server closes the connection. */
    public void fatal(SqlFailure failure) {
        failure("FATAL", failure);
    }

    private void failure(String severity, SqlFailure failure) {
        message('E', body -> {
            report(body, severity, failure.state().code(), failure.getMessage());
            if (!failure.hint().isEmpty()) field(body, 'H', failure.hint());
            if (failure.position() > 0) field(body, 'P', Integer.toString(failure.position()));
            // pgjdbc prepares a statement again if the error names the routine in which PostgreSQL raises it.
            if (failure.state() == SqlState.CACHED_PLAN_CHANGED) field(body, 'R', "RevalidateCachedQuery");
            body.writeByte(0);
        });
    }

    private static ByteBuf report(ByteBuf body, String severity, String code, String text) {
        field(body, 'S', severity);
        field(body, 'V', severity);
        field(body, 'C', code);
        return field(body, 'M', text);
    }

    private static ByteBuf field(ByteBuf body, char type, String text) {
        return string(body.writeByte(type), text);
    }

    private static ByteBuf string(ByteBuf body, String text) {
        body.writeCharSequence(text.replace('\0', '?'), UTF_8);
        return body.writeByte(0);
    }

    /** Leaves nothing of the message if {@code body} throws. */
    private void message(char type, Consumer<ByteBuf> body) {
        ByteBuf out = buffer();
        int start = out.writerIndex();
        try {
            body.accept(out.writeByte(type).writeInt(0));
        } catch (RuntimeException failed) {
            out.writerIndex(start);
            throw failed;
        }
        out.setInt(start + 1, out.writerIndex() - start - 1);
        if (out.readableBytes() >= GATHERED_BYTES_MAX) flush();
    }

    private ByteBuf buffer() {
        if (gathered == null) gathered = channel.alloc().ioBuffer();
        return gathered;
    }
}
