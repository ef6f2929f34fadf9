package akkord.protocol.engine.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

/** Writes records into DuckDB's chunks. Parses the values only if a field is needed. */
final class RecordScan implements RowSource.Scan {

    private static final int CHUNK_ROWS = 2048;
    private static final int CHUNK_BYTES = 4 << 20;

    /** In milliseconds: the end of the year 9999. */
    private static final long TIMESTAMP_MAX = 253_402_300_799_999L;

    private static final RecordColumn[] RECORD = RecordColumn.values();

    private final TopicTable table;
    private final int[] columns;
    private final RecordCursor cursor;
    private final RecordDecoder decoder;
    private final Problems problems;
    private final Map<String, FieldVector> fields = new HashMap<>();
    private final FieldVector[] vectors;

    /** Only a scan that reads all columns reports the fields that have none. */
    private final boolean readsAllFields;

    private final FetchedRecord[] records = new FetchedRecord[CHUNK_ROWS];
    private final int[] partitions = new int[CHUNK_ROWS];

    /** The bad values of the present record, by their fields. */
    private final Map<FieldVector, BadValue> misfits = new LinkedHashMap<>();

    /** By row: the text of {@link RecordColumn#BAD_VALUES}. Null unless the statement reads that column, and so checks the values itself. */
    private final byte @Nullable [][] badValues;

    private boolean hasFieldWithoutColumn;
    private final JsonObjects.FieldReader reader = this::readField;
    private byte[] json = new byte[0];
    private boolean isDecoded;
    private int rows;

    RecordScan(TopicTable table, int[] columns, RecordCursor cursor, RecordDecoder decoder, Problems problems) {
        this.decoder = decoder;
        this.table = table;
        this.columns = columns;
        this.cursor = cursor;
        this.problems = problems;
        for (int column : columns)
            if (column >= RECORD.length)
                fields.put(field(column).name(), new FieldVector(field(column), column - RECORD.length, CHUNK_ROWS));
        if (Arrays.stream(columns).allMatch(column -> column == RecordColumn.PARTITION.ordinal()))
            cursor.omitContents();
        badValues = Ints.contains(columns, RecordColumn.BAD_VALUES.ordinal()) ? new byte[CHUNK_ROWS][] : null;
        vectors = fields.values().toArray(FieldVector[]::new);
        readsAllFields = !table.isDeclared() && fields.size() == table.fields().size();
    }

    @Override
    public int fill(DuckDBDataChunkWriter chunk) {
        long rowsMax = Math.min(CHUNK_ROWS, chunk.capacity());
        long bytes = 0;
        for (rows = 0; rows < rowsMax && bytes < CHUNK_BYTES; rows++) {
            FetchedRecord record = cursor.next();
            if (record == null) break;
            records[rows] = record;
            partitions[rows] = cursor.partition();
            bytes += record.getKey().size() + record.getValue().size();
            for (int i = 0; i < record.getHeadersCount(); i++)
                bytes += record.getHeaders(i).getSerializedSize();
            if (vectors.length > 0) readFields(record);
        }
        for (int i = 0; i < columns.length && rows > 0; i++) {
            if (columns[i] < RECORD.length) write(RECORD[columns[i]], chunk.vector(i));
            else Objects.requireNonNull(fields.get(field(columns[i]).name())).flush(chunk.vector(i), rows);
        }
        Arrays.fill(records, 0, rows, null);
        if (badValues != null) Arrays.fill(badValues, 0, rows, null);
        return rows;
    }

    @Override
    public void close() {
        cursor.close();
    }

    private TopicTable.Field field(int column) {
        return table.fields().get(column - RECORD.length);
    }

    private void readFields(FetchedRecord record) {
        for (FieldVector vector : vectors) vector.clear(rows);
        if (!record.hasValue()) return;
        misfits.clear();
        hasFieldWithoutColumn = false;
        RecordDecoder.Decoded decoded = decoder.value(record);
        byte[] plain = decoded == null ? record.getValue().toByteArray() : decoded.json();
        if (plain == null) {
            reportWholeValue("a value that does not match its schema");
            return;
        }
        json = plain;
        isDecoded = decoded != null;
        if (JsonObjects.read(json, reader)) {
            if (hasFieldWithoutColumn)
                count("a field without a column (akkord.sql.columns-max), which only _value shows", rows);
            if (!misfits.isEmpty()) report(List.copyOf(misfits.values()), misfits.keySet());
            return;
        }
        for (FieldVector vector : vectors) vector.clear(rows);
        String what = Utf8.isWellFormed(json) ? "a JSON object" : "UTF-8";
        reportWholeValue("a value that is not " + what);
    }

    private void reportWholeValue(String fault) {
        List<FieldVector> all = List.of(vectors);
        report(
                List.of(new BadValue(
                        BadValue.Kind.WHOLE_VALUE,
                        partitions[rows],
                        records[rows].getOffset(),
                        fault,
                        ", whose fields are read as NULL",
                        all.stream().map(FieldVector::column).toList())),
                all);
    }

    private void report(List<BadValue> found, Collection<FieldVector> unknown) {
        if (badValues == null || problems.tolerates(found.get(0))) found.forEach(bad -> problems.add(bad, 1));
        else
            badValues[rows] = ValueChecks.describe(
                            unknown.stream().map(vector -> vector.number).toList(), found.get(0), table.topic())
                    .getBytes(UTF_8);
    }

    private void readField(String name, JsonParser value) throws IOException {
        FieldVector vector = fields.get(name);
        if (vector == null) hasFieldWithoutColumn = readsAllFields;
        else if (!vector.read(rows, value, json, isDecoded))
            misfits.put(vector, vector.misfit(partitions[rows], records[rows].getOffset()));
    }

    private void write(RecordColumn column, DuckDBWritableVector vector) {
        byte[][] texts = new byte[rows][];
        for (int row = 0; row < rows; row++) {
            FetchedRecord record = records[row];
            switch (column) {
                case PARTITION -> vector.setInt(row, partitions[row]);
                case OFFSET -> vector.setLong(row, record.getOffset());
                case TIMESTAMP -> writeTimestamp(vector, row);
                case TOMBSTONE -> vector.setBoolean(row, !record.hasValue());
                case KEY -> {
                    if (record.hasKey())
                        texts[row] =
                                text(table.decodesKeys() ? decoder.key(record) : null, record.getKey(), "a key", row);
                }
                case VALUE -> {
                    if (record.hasValue()) texts[row] = text(decoder.value(record), record.getValue(), "a _value", row);
                }
                case BAD_VALUES -> texts[row] = Objects.requireNonNull(badValues)[row];
                case HEADERS -> texts[row] = headers(record, row);
            }
        }
        if (column.vector() == org.duckdb.DuckDBColumnType.VARCHAR) vector.setStringUtf8Batch(0, texts);
    }

    private void writeTimestamp(DuckDBWritableVector vector, int row) {
        long millis = records[row].getTimestampMs();
        if (millis >= 0 && millis <= TIMESTAMP_MAX) vector.setLong(row, millis * 1000);
        else vector.setNull(row);
        if (millis > TIMESTAMP_MAX)
            problems.add(
                    new BadValue(
                            BadValue.Kind.OTHER,
                            partitions[row],
                            records[row].getOffset(),
                            "a timestamp after the year 9999",
                            ", which is read as NULL",
                            List.of("_timestamp")),
                    1);
    }

    /** A decoded string loses its quotes, so that such keys can be compared and joined. */
    private byte[] text(RecordDecoder.@Nullable Decoded decoded, ByteString bytes, String what, int row) {
        byte[] plain = decoded == null ? null : decoded.json();
        if (plain == null) return text(bytes, what, row);
        return plain[0] == '"' ? Trees.read(new String(plain, UTF_8)).asText().getBytes(UTF_8) : plain;
    }

    /** PostgreSQL's clients take a zero byte for the end of a text. */
    private byte[] text(ByteString bytes, String what, int row) {
        byte[] raw = bytes.toByteArray();
        if (bytes.isValidUtf8() && !Bytes.contains(raw, (byte) 0)) return raw;
        count(what + " that is not text in UTF-8, and is shown in hexadecimal", row);
        return ("\\x" + HexFormat.of().formatHex(raw)).getBytes(UTF_8);
    }

    /** A JSON object. Of headers with one name the last counts. */
    private byte[] headers(FetchedRecord record, int row) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Header header : record.getHeadersList())
            values.put(
                    header.getName(),
                    header.hasValue() ? quoted(new String(text(header.getValue(), "a header", row), UTF_8)) : "null");
        StringJoiner object = new StringJoiner(",", "{", "}");
        values.forEach((name, value) -> object.add(quoted(name) + ":" + value));
        return object.toString().getBytes(UTF_8);
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    private void count(String what, int row) {
        problems.add(what, partitions[row], records[row].getOffset());
    }
}
