package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.Delivery;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.queue.QueueConfig;
import akkord.sharding.cli.Escapes;
import akkord.sharding.cli.InterruptHook;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.StartingPoint;
import akkord.sharding.cli.output.ProgressLine;
import akkord.sharding.cli.output.Terminal;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.Servers;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord consume}. */
@Command(
        name = "consume",
        description = {
            "Print records: by default the value of each and a newline.",
            "A key or value that names a schema of the registry is printed as JSON; all others, and all with --raw, as they are stored.",
            "Ends at the end that the topic has when the command begins, unless --follow is given.",
            "Partitions are read side by side; the order within each is kept.",
            "With --group it reads what its group gives it, commits what it has printed, and goes on until interrupted.",
            "With --share-group each record goes to one free member, which accepts what it has printed.",
            "With --queue it takes the messages of a work queue until that is empty, and acknowledges what it has printed."
        },
        footer = {
            "",
            "A format is text with \\n \\t \\r \\0 \\e \\\\ \\xHH and",
            "  %%v  value                     %%t  timestamp in milliseconds",
            "  %%k  key                       %%T  timestamp as date and time",
            "  %%o  offset                    %%h  headers: name=value,...",
            "  %%p  partition                 %%d  deliveries so far",
            "  %%%%  a percent sign",
            "",
            "Examples:",
            "  akkord consume greetings --from-beginning",
            "  akkord consume orders --partition 2 --offset -10 --format '%%o %%k %%v\\n'",
            "  akkord consume orders --time 15m --follow",
            "  akkord consume orders --group billing",
            "  akkord consume jobs --queue --follow",
            "  akkord consume orders --share-group packers --format '%%o (%%d) %%v\\n'"
        })
public final class ConsumeCommand extends NodeCommand {

    static final int ANSWER_BYTES = 1 << 20;

    /** The most records of a share group that may be acquired but not yet printed. */
    private static final int SHARED_RECORDS = 500;

    @Parameters(paramLabel = "TOPIC", description = "The topic's name, or with --queue the work queue's.")
    private String topic = "";

    @ArgGroup(exclusive = true)
    private @Nullable From from;

    @Option(
            names = "--partition",
            paramLabel = "N",
            split = ",",
            description = "Only these partitions (default: all); may be repeated.")
    private final List<Integer> partitions = new ArrayList<>();

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Read as a member of this group, from where it is; --from-beginning, --time or --follow say "
                    + "where to begin in partitions it has not read yet (default: the beginning; --follow: the end).")
    private @Nullable String group;

    @Option(
            names = "--share-group",
            paramLabel = "GROUP",
            description = "Read as a member of this share group. It begins as with --group.")
    private @Nullable String shareGroup;

    @Option(names = "--queue", description = "Take the messages of the work queue of this name. ")
    private boolean queue;

    @Option(names = "--max", paramLabel = "N", description = "End after N records.")
    private long max = Long.MAX_VALUE;

    @Option(names = "--follow", description = "Go on with what comes, until interrupted.")
    private boolean follow;

    @Option(names = "--format", paramLabel = "TEXT", description = "How to print a record (default: '%%v\\n').")
    private String format = RecordFormat.DEFAULT;

    @Option(
            names = "--json",
            description =
                    "Print an object a line: topic, partition, offset, timestamp, deliveries, key, value, headers. What "
                            + "is no text stands as {\"base64\": ...}.")
    private boolean json;

    @Option(names = "--raw", description = "Do not decode keys and values that name a schema.")
    private boolean raw;

    @Option(
            names = "--null-marker",
            paramLabel = "TEXT",
            description = "Printed for an absent key or value (default: nothing).")
    private String nullMarker = "";

    @Option(
            names = "--uncommitted",
            description = "Also print what was written in transactions that are open or were aborted (a share group "
                    + "says that: share.isolation.level).")
    private boolean uncommitted;

    @Option(
            names = "--quiet",
            description = "No progress, and no report of records behind open transactions, on standard error.")
    private boolean quiet;

    /** At most one of these. The default is the beginning, or the end with --follow. */
    private static final class From {
        @Option(names = "--from-beginning", description = "Begin with the oldest record (default without --follow).")
        private boolean beginning;

        @Option(
                names = "--offset",
                paramLabel = "N",
                description = "Begin at this offset; below zero: that many records before the end.")
        private @Nullable Long offset;

        @Option(
                names = "--time",
                paramLabel = "TIME",
                description = "Begin with the first record at or after: milliseconds since 1970, "
                        + "2026-01-01T00:00:00Z, or how long ago (90s, 15m, 2h, 7d).")
        private @Nullable String time;
    }

    @Override
    public Integer call() throws InterruptedException {
        checkOptions();
        RecordFormat recordFormat;
        StartingPoint start;
        try {
            recordFormat = json ? RecordFormat.json(topic) : RecordFormat.parse(format, Escapes.bytes(nullMarker));
            start = start();
        } catch (IllegalArgumentException wrong) {
            throw misuse(String.valueOf(wrong.getMessage()));
        }
        boolean shown = !quiet && Terminal.isStandardError() && !Terminal.isStandardOutput();
        ProgressLine progress = new ProgressLine(err(), shown);
        RecordDecoder decoder = new RecordDecoder(recordFormat, raw, err());
        RecordPrinter printer = new RecordPrinter(System.out, err(), recordFormat, decoder, max, progress, follow);
        TopicReader reader = new TopicReader(topic, partitions, start, follow, uncommitted, printer, this::noteQueue);
        String member = member();
        QueueReader taker = new QueueReader(topic, follow, printer, err());
        Servers servers = connection.servers();
        Servers.Conversation reading = client -> {
            decoder.use(client);
            if (queue) return taker.read(client);
            return member == null ? reader.read(client) : readAs(member, client, reader, start, printer);
        };
        Servers.Conversation conversation =
                quiet || uncommitted || takesSingly() ? reading : reportingWaitingRecords(reading, printer, progress);
        try (InterruptHook interrupt = InterruptHook.calls(() -> {
            servers.end();
            reader.close();
            taker.close();
        })) {
            if (follow || member != null) servers.follow(conversation, quiet ? null : err());
            else readOnce(conversation);
        } finally {
            progress.end();
        }
        if (shown && member == null) err().println("Read " + progress.soFar());
        return printer.unreadable() ? 1 : 0;
    }

    /**
     * Reports records that wait behind open transactions: after a bounded read, and periodically during an endless one.
     */
    private Servers.Conversation reportingWaitingRecords(
            Servers.Conversation reading, RecordPrinter printer, ProgressLine progress) {
        WaitingRecords waiting = new WaitingRecords(topic, partitions, err());
        if (follow || group != null)
            return client -> {
                try (WaitingRecords.Watch watch = waiting.watch(client)) {
                    return reading.with(client);
                }
            };
        return client -> {
            String interruption = reading.with(client);
            progress.end();
            if (!printer.isFull() && !System.out.checkError()) waiting.report(client, printer.backlogs());
            return interruption;
        };
    }

    private void checkOptions() {
        requireAtLeast("--max", max, 1);
        if (shareGroup != null && (group != null || queue))
            throw misuse("--share-group does not go with --group or --queue.");
        if (queue && group != null)
            throw misuse(
                    "--queue does not go with --group: a work queue needs no group, and a share group is named with --share-group.");
        String joining = shareGroup == null ? "--group" : "--share-group";
        if (member() != null && !partitions.isEmpty())
            throw misuse("--partition does not go with " + joining + ": the group says who reads what.");
        if (member() != null && from != null && from.offset != null)
            throw misuse("--offset does not go with " + joining + ": see akkord group reset.");
        if (queue && (from != null || uncommitted || !partitions.isEmpty()))
            throw misuse("--queue takes the next messages, so it goes with no start, --partition or --uncommitted.");
        if (takesSingly() && uncommitted)
            throw misuse("--uncommitted does not go with a share group, which has a setting: share.isolation.level.");
    }

    private @Nullable String member() {
        return shareGroup != null ? shareGroup : group;
    }

    /** Whether the command reads in a share group or from a work queue. */
    private boolean takesSingly() {
        return queue || shareGroup != null;
    }

    /** Taking is not the default, because scripts use this command to look into a queue's log. */
    private void noteQueue(TopicDescription described) {
        if (quiet
                || described.getConfigList().stream()
                        .noneMatch(entry -> entry.getName().equals(QueueConfig.KEY)
                                && !entry.getValue().isEmpty())) return;
        err().println("akkord: " + topic
                + " is a work queue. This prints its log and takes nothing; to take its messages: akkord consume "
                + topic + " --queue");
        err().flush();
    }

    private void readOnce(Servers.Conversation conversation) throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            conversation.with(client);
        }
    }

    private @Nullable String readAs(
            String member, AkkordClient client, TopicReader reader, StartingPoint start, RecordPrinter printer)
            throws InterruptedException {
        if (takesSingly() && printer.isFull()) {
            PrintWriter err = err();
            err.println("akkord: it is not known whether the last records are accepted: others may be given them.");
            err.flush();
            return null;
        }
        JoinConsumers join = JoinConsumers.newBuilder()
                .setGroup(member)
                .addTopics(topic)
                .setStart(start.of(PartitionDescription.getDefaultInstance()))
                .setMaxBytes(ANSWER_BYTES)
                .setDelivery(takesSingly() ? Delivery.DELIVERY_SHARE_GROUP : Delivery.DELIVERY_AT_LEAST_ONCE)
                .setUncommitted(uncommitted)
                .setMaxRecords((int) Math.min(max, SHARED_RECORDS))
                .setTotalRecords(printer.recordsLeft())
                .build();
        return reader.readAs(
                client,
                join,
                stream -> takesSingly()
                        ? new ShareGroupReader(stream, printer, err(), !quiet)
                        : new GroupReader(topic, stream, printer, err(), !quiet));
    }

    private StartingPoint start() {
        From given = from;
        if (given == null) return follow ? StartingPoint.LATEST : StartingPoint.EARLIEST;
        if (given.offset != null) return StartingPoint.offset(given.offset);
        if (given.time != null) return StartingPoint.time(StartingPoint.millis(given.time, System.currentTimeMillis()));
        return StartingPoint.EARLIEST;
    }
}
