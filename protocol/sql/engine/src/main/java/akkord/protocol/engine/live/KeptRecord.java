package akkord.protocol.engine.live;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A source's record in the topic for errors, with all that RETRY needs. Its own headers follow the header {@code akkord-retry}, whose
 * value is a stored form: the query's id, the {@link RecordOrigin}, and the record's partition, offset and timestamp.
 */
record KeptRecord(RecordOrigin origin, int partition, FetchedRecord record) {

    private static final String HEADER = "akkord-retry";

    /** It follows akkord-query, akkord-error and akkord-source. */
    private static final int HEADER_INDEX = 3;

    private static final Pattern FORM = Pattern.compile("(\\S*) (\\d{1,9}) (\\d+) (\\d+) (\\d{1,9}) (\\d+) (-?\\d+)");

    Header header(String queryId) {
        return Skipped.header(
                HEADER,
                queryId + " " + origin.source() + " " + origin.endAfter() + " " + origin.endUpTo() + " " + partition
                        + " " + record.getOffset() + " " + record.getTimestampMs());
    }

    /** Returns empty for a record that cannot be retried, or that another query or program has written. */
    static Optional<KeptRecord> parse(FetchedRecord stored, String queryId) {
        List<Header> headers = stored.getHeadersList();
        if (headers.size() <= HEADER_INDEX
                || !headers.get(HEADER_INDEX).getName().equals(HEADER)) return Optional.empty();
        Matcher form = FORM.matcher(headers.get(HEADER_INDEX).getValue().toStringUtf8());
        if (!form.matches() || !form.group(1).equals(queryId)) return Optional.empty();
        try {
            return Optional.of(new KeptRecord(
                    new RecordOrigin(
                            Integer.parseInt(form.group(2)),
                            Long.parseLong(form.group(3)),
                            Long.parseLong(form.group(4))),
                    Integer.parseInt(form.group(5)),
                    stored.toBuilder()
                            .setOffset(Long.parseLong(form.group(6)))
                            .setTimestampMs(Long.parseLong(form.group(7)))
                            .clearHeaders()
                            .addAllHeaders(headers.subList(HEADER_INDEX + 1, headers.size()))
                            .build()));
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }
}
