package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.Acks;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.Escapes;
import akkord.sharding.cli.FailureMessages;
import akkord.sharding.cli.HeaderConverter;
import akkord.sharding.cli.InterruptHook;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.ProgressLine;
import akkord.sharding.cli.output.Terminal;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.BatchStream;
import akkord.sharding.client.RequestStream;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord produce}. */
@Command(
        name = "produce",
        description = {
            "Write records: every line of the files, or of standard input, is one.",
            "What goes in comes out, byte for byte, also byte-order marks and carriage returns; a last line without a newline counts.",
            "The first line that is refused ends it: what stands before that is written, unless it is --transactional."
        },
        footer = {
            "",
            "Examples:",
            "  echo 'hello, world' | akkord produce greetings",
            "  akkord produce orders --key-separator : --compression zstd orders.txt",
            "  akkord produce orders --value-schema orders-value orders.jsonl",
            "  akkord produce orders --transactional monday.txt tuesday.txt"
        })
public final class ProduceCommand extends NodeCommand {

    private static final int CHUNK_BYTES = 1 << 20;

    @Mixin
    private final SchemaOptions schemas = new SchemaOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic's name.")
    private String topic = "";

    @Parameters(index = "1..*", paramLabel = "FILE", description = "Files to read; '-' or none: standard input.")
    private final List<String> files = new ArrayList<>();

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "What ends the key of each line; the first counts. Without it records have no key.")
    private @Nullable String keySeparator;

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Where to write (default: by the key's hash, or by turns where there is no key).")
    private @Nullable Integer partition;

    @Option(
            names = "--acks",
            paramLabel = "all|leader|none",
            converter = ProduceOptions.AcksConverter.class,
            description = "Who must have a record before it is acknowledged; also -1, 1, 0 (default: all).")
    private Acks acks = Acks.ACKS_ALL;

    @Option(
            names = "--compression",
            paramLabel = "none|gzip|snappy|lz4|zstd",
            converter = ProduceOptions.CompressionConverter.class,
            description = "How records are compressed, on disk too (default: none).")
    private Compression compression = Compression.COMPRESSION_NONE;

    @Option(
            names = "--batch-bytes",
            paramLabel = "N",
            description = "About how much goes into one request (default: ${DEFAULT-VALUE}).")
    private int batchBytes = 128 << 10;

    @Option(
            names = "--header",
            paramLabel = "NAME=VALUE",
            converter = HeaderConverter.class,
            description = "A header for every record; repeatable.")
    private final List<Header> headers = new ArrayList<>();

    @Option(
            names = "--null-marker",
            paramLabel = "TEXT",
            description = "A key or value that is exactly this is absent (a value: a tombstone).")
    private @Nullable String nullMarker;

    @Option(
            names = "--report-acked",
            paramLabel = "FILE",
            description = "Write a line 'NUMBER PARTITION OFFSET' for every acknowledged record; NUMBER counts "
                    + "the records of the input from 1.")
    private @Nullable Path reportAcked;

    @Option(
            names = "--transactional",
            description =
                    "Write in one transaction: at the end all records can be read together, or none if anything fails "
                            + "or it is interrupted.")
    private boolean transactional;

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "The transaction's writer (default: one of its own): ends what it had begun before.")
    private @Nullable String transactionalId;

    @Option(
            names = "--transaction-timeout",
            paramLabel = "TIME",
            converter = ProduceOptions.DurationConverter.class,
            description =
                    "How long the input may take at most, as 90s, 15m, 1h (default: 15m); above 15m nodes must allow it "
                            + "(transaction.max.timeout.ms).")
    private Duration transactionTimeout = Duration.ofMinutes(15);

    @Option(names = "--quiet", description = "No progress and no summary on standard error.")
    private boolean quiet;

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireAtLeast("--batch-bytes", batchBytes, 1);
        String misuse = schemas.misuse(keySeparator != null);
        if (misuse != null) throw misuse(misuse);
        RecordParser parser = parser();
        InputFiles inputs = new InputFiles(files);
        if (transactionalId != null) transactional = true;
        if (transactional && acks != Acks.ACKS_ALL) throw misuse("A transaction needs --acks all.");
        try (OutputStream report = reportAcked == null ? null : open(reportAcked);
                AkkordClient client = connection.open()) {
            Acknowledgements acknowledgements = new Acknowledgements(report);
            ProgressLine progress = new ProgressLine(err(), !quiet && Terminal.isStandardError());
            if (transactional) {
                produceTogether(client, inputs, parser, progress, acknowledgements);
            } else {
                ProduceRun run =
                        run(new BatchStream(client, topic, acknowledgements), inputs, progress, acknowledgements);
                try (InterruptHook interrupt = InterruptHook.runs(() -> interrupted(run, progress, acknowledgements))) {
                    produce(client, run, inputs, parser);
                } finally {
                    progress.end();
                }
            }
            summarise(progress, acknowledgements);
        }
        return 0;
    }

    private ProduceRun run(
            RequestStream stream, InputFiles inputs, ProgressLine progress, Acknowledgements acknowledgements) {
        return new ProduceRun(stream, acknowledgements, template(), batchBytes, progress, inputs::line);
    }

    private void produceTogether(
            AkkordClient client,
            InputFiles inputs,
            RecordParser parser,
            ProgressLine progress,
            Acknowledgements acknowledgements)
            throws InterruptedException {
        String id = transactionalId == null ? "akkord-produce-" + UUID.randomUUID() : transactionalId;
        try (TransactionalStream transaction =
                TransactionalStream.begin(connection.servers(), id, transactionTimeout, acknowledgements)) {
            try (InterruptHook interrupt = InterruptHook.runs(() -> interrupted(transaction, progress))) {
                produce(client, run(transaction, inputs, progress, acknowledgements), inputs, parser);
                transaction.commit();
            } catch (ServerRefusedException | CommandFailedException failed) {
                CommandFailedException outcome = transaction.failed(failed);
                if (outcome != null) throw outcome;
            } finally {
                progress.end();
            }
        }
    }

    private void produce(AkkordClient client, ProduceRun run, InputFiles inputs, RecordParser parser)
            throws InterruptedException {
        // The size of a line of JSON says little about its encoded size, which the node checks.
        RecordParser bounded = schemas.isUsed() ? parser : parser.withBatchBytesMax(batchBytesMax(client, run));
        RecordEncoder encoder = new RecordEncoder(client, run, schemas, inputs::line);
        produce(encoder, inputs, bounded);
        encoder.passOn();
        run.finish();
    }

    /**
     * The topic's {@code max.message.bytes}. Unlimited if the topic does not exist yet; the node enforces the limit
     * then.
     */
    private long batchBytesMax(AkkordClient client, ProduceRun run) throws InterruptedException {
        DescribeTopicRequest describe =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        try {
            return client.call(TopicsMethods.DESCRIBE, describe).getTopic().getConfigList().stream()
                    .filter(entry -> entry.getName().equals("max.message.bytes"))
                    .mapToLong(entry -> Long.parseLong(entry.getValue()))
                    .findAny()
                    .orElse(Long.MAX_VALUE);
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.NOT_FOUND) throw run.notBegun(refused);
            return Long.MAX_VALUE;
        }
    }

    private void produce(RecordEncoder records, InputFiles inputs, RecordParser parser) throws InterruptedException {
        long number = 1;
        for (String name : inputs.names()) {
            try (InputStream in = inputs.open(name, number)) {
                if (in.available() == 0) records.flush();
                LineReader lines = new LineReader(in, CHUNK_BYTES, records::flush);
                for (ByteString line = lines.next(); line != null; line = lines.next(), number++) {
                    NewRecord record = parser.parse(line);
                    if (!records.add(record)) return;
                }
            } catch (UnfitLineException unfit) {
                throw records.endedBy(inputs.line(number) + " " + unfit.getMessage());
            } catch (IOException unreadable) {
                throw records.endedBy(inputs.line(number) + " cannot be read: " + FailureMessages.sentence(unreadable));
            }
        }
    }

    private static OutputStream open(Path file) throws IOException {
        return new BufferedOutputStream(Files.newOutputStream(file), CHUNK_BYTES);
    }

    private RecordParser parser() {
        ByteString separator = escaped(keySeparator);
        if (separator != null && separator.isEmpty()) throw misuse("--key-separator must not be empty.");
        return new RecordParser(separator, escaped(nullMarker), headers, Long.MAX_VALUE);
    }

    private @Nullable ByteString escaped(@Nullable String text) {
        if (text == null) return null;
        try {
            return ByteString.copyFrom(Escapes.bytes(text));
        } catch (IllegalArgumentException wrong) {
            throw misuse(String.valueOf(wrong.getMessage()));
        }
    }

    private ProduceRequest template() {
        ProduceRequest.Builder template =
                ProduceRequest.newBuilder().setTopic(topic).setAcks(acks).setCompression(compression);
        if (partition != null) template.setPartition(partition);
        return template.build();
    }

    private void interrupted(ProduceRun run, ProgressLine progress, Acknowledgements acknowledgements) {
        try {
            run.finish();
            progress.end();
            summarise(progress, acknowledgements);
        } catch (RuntimeException failed) {
            err().println("akkord: " + FailureMessages.sentence(failed));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        err().flush();
    }

    private void interrupted(TransactionalStream transaction, ProgressLine progress) {
        String outcome = transaction.abort();
        progress.end();
        err().println("akkord: " + outcome);
        err().flush();
    }

    private void summarise(ProgressLine progress, Acknowledgements acknowledgements) {
        if (quiet) return;
        err().println("Wrote " + progress.soFar() + acknowledgements.counts());
        err().flush();
    }
}
