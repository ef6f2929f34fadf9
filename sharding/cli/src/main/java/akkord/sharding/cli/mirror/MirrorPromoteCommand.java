package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.queue.Millis;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror promote}. */
@Command(
        name = "promote",
        description = "End the copying of topics, and make them writable.",
        footer = {
            "",
            "Stop the source's producers and consumers first. The command waits until all",
            "records and offsets are here. If it is interrupted, run it again.",
            "The exit code is 1 if the source has data that is missing here.",
            "",
            "Example:",
            "  akkord mirror promote old"
        })
final class MirrorPromoteCommand extends NodeCommand {

    private static final long PAUSE_MILLIS = 200;

    @Parameters(index = "0", paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "TOPIC", description = "Only these topics (default: all).")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--force", description = "The source is gone: keep what is here, and abort the open transactions.")
    private boolean isForced;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = Millis.class,
            description = "Give up after this time (default: 10m).")
    private long waitMillis = 600_000;

    @Override
    public Integer call() throws InterruptedException {
        PromoteMirrorRequest request = PromoteMirrorRequest.newBuilder()
                .setName(name)
                .addAllTopics(topics)
                .setForce(isForced)
                .build();
        long startNanos = System.nanoTime();
        long missing = 0;
        PromoteMirrorResponse checked = null;
        String shown = "";
        try (AkkordClient client = connection.open()) {
            while (true) {
                PromoteMirrorResponse response = attempt(client, request);
                missing = Math.max(missing, response.getMissingRecords());
                String waitingFor = MirrorText.printable(response.getWaitingFor());
                // The attempt that has checked the source may be an earlier one than the last.
                if (response.getIsChecked()) checked = response;
                if (waitingFor.isEmpty()) return report(response, checked == null ? response : checked, missing);
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > waitMillis)
                    throw new CommandFailedException("The promotion is not complete: it waits for " + waitingFor + ".");
                if (!waitingFor.equals(shown)) err().println("Waiting for " + waitingFor);
                shown = waitingFor;
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** An attempt may be repeated, for example after the controller has moved. */
    private static PromoteMirrorResponse attempt(AkkordClient client, PromoteMirrorRequest request)
            throws InterruptedException {
        try {
            return client.call(MirrorsMethods.PROMOTE, request, MirrorCommand.ANSWER_WITHIN);
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.UNAVAILABLE && refused.code() != Status.Code.DEADLINE_EXCEEDED)
                throw refused;
            return PromoteMirrorResponse.newBuilder()
                    .setWaitingFor("this cluster: " + refused.getMessage())
                    .build();
        }
    }

    private int report(PromoteMirrorResponse response, PromoteMirrorResponse checked, long missing) {
        PrintWriter out = out();
        out.println("Promoted " + Quantities.count(response.getTopicsCount(), "topic") + " with "
                + Quantities.count(response.getPartitions(), "partition") + ".");
        if (isForced)
            out.println("Open transactions are aborted. When the source was last seen, it was "
                    + Quantities.count(missing, "record") + " ahead.");
        else if (checked.getIsComplete())
            out.println("Nothing is missing: all records are here, and the offsets of "
                    + Quantities.count(checked.getGroups(), "group") + ".");
        MirrorText.printNotes(checked.getNotesList(), out);
        if (checked.getIsChecked() && !checked.getIsComplete())
            throw new CommandFailedException(
                    "The topics are promoted, but the source may have data that is missing here: keep it until you have read the notes above.");
        return 0;
    }
}
