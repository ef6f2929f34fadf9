package akkord.persistence.log;

import akkord.persistence.log.file.Force;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what was forced, and makes of a folder what a loss of power would leave: names that were durable,
 * with the bytes that were; so files whose removal was not forced are back. Whatever lies between that and what was done may
 * survive in part. Strikes once. Any thread.
 */
final class PowerLoss implements Force {

    /** A file by what it is, not by its name: kept open, so that it can be read when it is deleted. */
    private static final class Content {

        private final FileChannel channel;
        private long forced;

        Content(FileChannel channel) {
            this.channel = channel;
        }
    }

    private final Map<Object, Content> contents = new HashMap<>();
    /** What each durable name stands for on the disk. */
    private final Map<Path, Object> names = new HashMap<>();

    @Override
    public synchronized void file(Path path, FileChannel channel) throws IOException {
        Object key = know(path);
        if (key != null) contents.get(key).forced = channel.size();
    }

    @Override
    public synchronized void folder(Path folder) throws IOException {
        names.keySet().removeIf(name -> folder.equals(name.getParent()));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Object key = know(file);
                if (key != null) names.put(file, key);
            }
        }
    }

    /** Null when it is gone by now. */
    private @Nullable Object know(Path path) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            Object key = attributes.fileKey();
            if (attributes.isRegularFile() && !contents.containsKey(key))
                contents.put(key, new Content(FileChannel.open(path, StandardOpenOption.READ)));
            return key;
        } catch (NoSuchFileException deleted) {
            return null;
        }
    }

    /** What is there after a loss of power is on the disk. */
    synchronized void trust(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Object key = know(path);
                if (key == null) continue;
                names.put(path, key);
                if (Files.isRegularFile(path)) contents.get(key).forced = Files.size(path);
            }
        }
    }

    /** To be called after each step: what was cut is not durable when it is written again. */
    synchronized void observe() throws IOException {
        for (Content content : contents.values()) content.forced = Math.min(content.forced, content.channel.size());
    }

    /** @param luck chance that more than was forced survives, from 0, the strictest, to 1 */
    synchronized void strike(Path from, Path to, Random random, double luck) throws IOException {
        leave(from, to, random, luck);
        for (Content content : contents.values()) content.channel.close();
    }

    private void leave(Path from, Path to, Random random, double luck) throws IOException {
        Files.createDirectories(to);
        TreeSet<Path> children = new TreeSet<>();
        names.keySet().stream().filter(name -> from.equals(name.getParent())).forEach(children::add);
        try (Stream<Path> there = Files.list(from)) {
            there.forEach(children::add);
        }
        for (Path child : children) {
            Object now = know(child);
            Object durable = names.get(child);
            Object left = now == null || !now.equals(durable) ? random.nextDouble() < luck ? now : durable : now;
            if (left == null) continue;
            Path target = to.resolve(child.getFileName());
            if (Files.isDirectory(child)) leave(child, target, random, luck);
            else if (contents.containsKey(left)) Files.write(target, survivors(contents.get(left), random, luck));
        }
    }

    private static byte[] survivors(Content content, Random random, double luck) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) content.channel.size());
        while (bytes.hasRemaining() && content.channel.read(bytes, bytes.position()) >= 0) {
            // until all is read
        }
        byte[] written = bytes.array();
        int forced = (int) Math.min(content.forced, written.length);
        int kept = random.nextDouble() < luck ? forced + random.nextInt(written.length - forced + 1) : forced;
        byte[] left = Arrays.copyOf(written, kept);
        // A file may have grown on the disk before its bytes got there.
        if (random.nextDouble() < luck && kept > forced) Arrays.fill(left, forced, kept, (byte) 0);
        return left;
    }
}
