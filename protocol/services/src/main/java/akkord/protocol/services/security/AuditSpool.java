package akkord.protocol.services.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.security.authorization.AuditEvent;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Strings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit events that are not in the audit topic yet, in batches. Each batch is in memory and in a file, so that its events outlive the
 * process. A line of a file is {@code COUNT MILLIS JSON}.
 *
 * <p>Equal events of a batch are counted instead of repeated, except changes, whose order matters. Each kind of event has its own limit,
 * so a flood of failed logins displaces no change. Any thread.
 */
final class AuditSpool {

    private static final Logger LOG = LoggerFactory.getLogger(AuditSpool.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long BATCH_BYTES = 200 << 10;

    /** Counts have a fixed width, so that they can be overwritten, and file names, so that they sort by age. */
    private static final int DIGITS = 12;

    /** @param millis the time of the first of {@code count} equal events */
    record Counted(AuditEvent event, long millis, long count) {}

    private record Batch(Path file, List<Counted> events) {}

    /** Where an event of the open batch is, in its list and in its file. */
    private record Place(int index, long position) {}

    private final Path folder;
    private final long bytesPerKindMax;
    private final Map<String, Long> bytesByKind = new HashMap<>();
    private final Deque<Batch> closed = new ArrayDeque<>();
    private final Map<AuditEvent, Place> places = new HashMap<>();
    private List<Counted> open = new ArrayList<>();
    private long openBytes;
    private long openNumber;
    private long fileBytes;
    private boolean isDiskFailing;

    /** Not a FileChannel, which the interrupt of any calling thread would close. */
    private @Nullable RandomAccessFile file;

    /** Reads the events that an earlier process has left in the folder. */
    AuditSpool(Path folder, long bytesPerKindMax) throws IOException {
        this.folder = PrivateFiles.createFolders(folder);
        this.bytesPerKindMax = bytesPerKindMax;
        try (Stream<Path> files = Files.list(folder)) {
            for (Path left : files.sorted().toList()) {
                String name = left.getFileName().toString();
                if (!name.matches("\\d{" + DIGITS + "}")) continue;
                openNumber = Long.parseLong(name) + 1;
                List<Counted> events = read(left);
                events.forEach(counted -> countBytes(counted.event(), 1));
                if (events.isEmpty()) Files.delete(left);
                else closed.add(new Batch(left, events));
            }
        }
    }

    private static List<Counted> read(Path file) throws IOException {
        List<Counted> events = new ArrayList<>();
        for (String line : new String(Files.readAllBytes(file), UTF_8).lines().toList()) {
            String[] fields = line.split(" ", 3);
            try {
                if (fields.length < 3) throw new IOException("it is incomplete");
                events.add(new Counted(
                        JSON.readValue(fields[2], AuditEvent.class),
                        Long.parseLong(fields[1]),
                        Long.parseLong(fields[0])));
            } catch (IOException | NumberFormatException damaged) {
                LOG.warn("a damaged line of {} is left out of the audit topic: {}", file, line);
            }
        }
        return events;
    }

    /** Returns false if the event did not fit. An event {@code dropped} then counts it. */
    synchronized boolean add(AuditEvent event, long nowMillis) {
        boolean fits = places.containsKey(event) || bytesByKind.getOrDefault(event.event(), 0L) < bytesPerKindMax;
        AuditEvent kept = fits ? event : new AuditEvent("dropped", "", "", "", event.event());
        Place place = places.get(kept);
        if (place == null) append(kept, nowMillis);
        else {
            Counted before = open.get(place.index());
            open.set(place.index(), new Counted(kept, before.millis(), before.count() + 1));
            write(place.position(), padded(before.count() + 1).getBytes(UTF_8));
        }
        return fits;
    }

    private void append(AuditEvent event, long nowMillis) {
        if (!event.event().startsWith("change")) places.put(event, new Place(open.size(), fileBytes));
        open.add(new Counted(event, nowMillis, 1));
        byte[] line = (padded(1) + " " + nowMillis + " " + JSON.valueToTree(event) + "\n").getBytes(UTF_8);
        write(fileBytes, line);
        fileBytes += line.length;
        countBytes(event, 1);
        openBytes += event.estimatedBytes();
        if (openBytes >= BATCH_BYTES) closeBatch();
    }

    /** Does not flush: the page cache outlives the process, and the callers may be event loops. */
    private void write(long position, byte[] bytes) {
        try {
            if (file == null) file = new RandomAccessFile(openPath().toFile(), "rw");
            file.seek(position);
            file.write(bytes);
            isDiskFailing = false;
        } catch (IOException failed) {
            if (!isDiskFailing)
                LOG.warn(
                        "a crash would lose audit events, because {} cannot be written: {}", folder, failed.toString());
            isDiskFailing = true;
        }
    }

    private void closeBatch() {
        closed.add(new Batch(openPath(), open));
        try {
            if (file != null) file.close();
        } catch (IOException failed) {
            LOG.warn("{} cannot be closed: {}", openPath(), failed.toString());
        }
        file = null;
        open = new ArrayList<>();
        places.clear();
        openBytes = 0;
        fileBytes = 0;
        openNumber++;
    }

    /** Returns the oldest batch, which no longer changes; empty if no event waits. */
    synchronized List<Counted> oldest() {
        if (closed.isEmpty() && !open.isEmpty()) closeBatch();
        return closed.isEmpty() ? List.of() : closed.getFirst().events();
    }

    /** Forgets the batch that {@link #oldest} has returned. */
    void removeOldest() {
        Batch batch;
        synchronized (this) {
            batch = closed.removeFirst();
            batch.events().forEach(counted -> countBytes(counted.event(), -1));
        }
        try {
            Files.deleteIfExists(batch.file());
        } catch (IOException failed) {
            LOG.warn(
                    "the next start will repeat the audit events of {}, which cannot be deleted: {}",
                    batch.file(),
                    failed.toString());
        }
    }

    /** Whether a whole batch waits. */
    synchronized boolean hasBacklog() {
        return !closed.isEmpty();
    }

    private void countBytes(AuditEvent event, int sign) {
        bytesByKind.merge(event.event(), sign * event.estimatedBytes(), Long::sum);
    }

    private Path openPath() {
        return folder.resolve(padded(openNumber));
    }

    private static String padded(long number) {
        return Strings.padStart(Long.toString(number), DIGITS, '0');
    }
}
