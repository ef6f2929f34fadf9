package akkord.sharding.cli.query;

import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.sharding.cli.Escapes;
import akkord.sharding.cli.HeaderConverter;
import akkord.sharding.cli.InterruptHook;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.StartingPoint;
import akkord.sharding.cli.consume.RecordDecoder;
import akkord.sharding.cli.consume.RecordFormat;
import akkord.sharding.cli.output.Terminal;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord query}. */
@Command(
        name = "query",
        description = {
            "Find records by what is in them, wherever their partitions are led.",
            "Every condition that is given must hold. Prints what is committed when the command begins, as it is found.",
            "A whole key is found without all of the topic being read; texts are looked for in all of it."
        },
        footer = {
            "",
            "Formats are those of akkord consume.",
            "",
            "Examples:",
            "  akkord query orders --key 4711",
            "  akkord query orders --key 4711 --newest-first --max 1 --format '%%T %%v\\n'",
            "  akkord query orders --contains timeout --since 2h --json",
            "  akkord query orders payments --header trace=0af7 --since 2026-01-01T00:00:00Z --until 7d",
            "  akkord query orders --partition 2 --offset 1000..1999"
        })
public final class QueryCommand extends NodeCommand {

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics' names.")
    private final List<String> topics = new ArrayList<>();

    @Option(
            names = "--partition",
            paramLabel = "N",
            split = ",",
            description = "Only these partitions (default: all); may be repeated.")
    private final List<Integer> partitions = new ArrayList<>();

    @Option(names = "--key", paramLabel = "KEY", description = "The record's key is this.")
    private @Nullable String key;

    @Option(names = "--key-prefix", paramLabel = "TEXT", description = "The record's key begins with this.")
    private @Nullable String keyPrefix;

    @Option(
            names = "--header",
            paramLabel = "NAME[=VALUE]",
            converter = SoughtHeaderConverter.class,
            description = "The record has this header, with that value if one is given; may be repeated.")
    private final List<Header> headers = new ArrayList<>();

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description =
                    "The key or the value contains this, in JSON also as escapes, or decoded by its schema; may be repeated.")
    private final List<String> texts = new ArrayList<>();

    @Option(names = "--ignore-case", description = "--contains matches upper and lower case.")
    private boolean ignoreCase;

    @Option(names = "--uncommitted", description = "Also search the records of open and aborted transactions.")
    private boolean uncommitted;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "The record's timestamp is this or later: milliseconds since 1970, 2026-01-01T00:00:00Z, or how "
                            + "long ago (90s, 15m, 2h, 7d).")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "The record's timestamp is earlier than this.")
    private @Nullable String until;

    @Option(
            names = "--offset",
            paramLabel = "A..B",
            converter = OffsetsOption.Converter.class,
            description = "The record's offset is one from A to B; either may be left out.")
    private @Nullable OffsetsOption offsets;

    @Option(names = "--newest-first", description = "The latest records first, those of all partitions by their time.")
    private boolean newestFirst;

    @Option(names = "--max", paramLabel = "N", description = "End after N records.")
    private long max;

    @Option(names = "--format", paramLabel = "TEXT", description = "How to print a record (default: '%%v\\n').")
    private String format = RecordFormat.DEFAULT;

    @Option(names = "--json", description = "Print an object a line, as akkord consume does.")
    private boolean json;

    @Option(
            names = "--raw",
            description = "Do not decode keys and values that name a schema, neither to search nor to print them.")
    private boolean raw;

    @Option(
            names = "--null-marker",
            paramLabel = "TEXT",
            description = "Printed for an absent key or value (default: nothing).")
    private String nullMarker = "";

    @Option(names = "--quiet", description = "No progress on standard error.")
    private boolean quiet;

    static final class SoughtHeaderConverter implements ITypeConverter<Header> {
        @Override
        public Header convert(String text) {
            int equals = text.indexOf('=');
            if (equals < 0) return Header.newBuilder().setName(text).build();
            return new HeaderConverter().convert(text);
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--max", max, 1);
        if (ignoreCase && texts.isEmpty())
            throw misuse("--ignore-case goes with --contains: keys and headers are compared exactly.");
        QueryRequest request;
        MatchPrinter printer;
        RecordDecoder decoder;
        try {
            request = request(System.currentTimeMillis());
            RecordFormat text = RecordFormat.parse(format, Escapes.bytes(nullMarker));
            boolean shown = !quiet && Terminal.isStandardError();
            decoder = new RecordDecoder(json ? RecordFormat.json(topics.get(0)) : text, raw, err());
            printer = new MatchPrinter(
                    System.out, err(), topic -> json ? RecordFormat.json(topic) : text, decoder, shown);
        } catch (IllegalArgumentException wrong) {
            throw misuse(String.valueOf(wrong.getMessage()));
        }
        try (AkkordClient client = connection.open();
                AnswerStream<QueryRequest, QueryResponse> answers = client.query(request);
                InterruptHook interrupt = InterruptHook.calls(answers::close)) {
            decoder.use(client);
            return printer.printAll(answers) ? 0 : 1;
        } finally {
            printer.end();
        }
    }

    private QueryRequest request(long nowMillis) {
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .addAllHeaders(headers)
                .setNewestFirst(newestFirst)
                .setIgnoreCase(ignoreCase)
                .setUncommitted(uncommitted)
                .setDecoded(!raw)
                .setMaxRecords(max);
        for (String topic : topics)
            request.addTopics(QueriedTopic.newBuilder().setName(topic).addAllPartitions(partitions));
        if (key != null) request.setKey(ByteString.copyFromUtf8(key));
        if (keyPrefix != null) request.setKeyPrefix(ByteString.copyFromUtf8(keyPrefix));
        for (String text : texts) request.addContains(ByteString.copyFromUtf8(text));
        if (since != null) request.setSinceMs(StartingPoint.millis(since, nowMillis));
        if (until != null) request.setUntilMs(StartingPoint.millis(until, nowMillis));
        OffsetsOption range = offsets;
        if (range != null) request.setFromOffset(range.from()).setBelowOffset(range.to() + 1);
        return request.build();
    }
}
