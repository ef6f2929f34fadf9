package akkord.persistence.log;

import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what is in a folder each time something is forced. Between two of these pictures whatever has changed may or may not be
 * there, file by file, and what was added to a segment in part.
 */
final class CrashCamera implements Force {

    private final Path data;
    private @Nullable List<Map<String, byte[]>> taking;
    private List<Map<String, byte[]>> pictures = new ArrayList<>();

    CrashCamera(Path data) {
        this.data = data;
    }

    synchronized void begin() throws IOException {
        taking = pictures;
        take();
    }

    synchronized void end() throws IOException {
        take();
        taking = null;
    }

    private synchronized void take() throws IOException {
        List<Map<String, byte[]>> into = taking;
        if (into == null) return;
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path path : (Iterable<Path>) all.filter(Files::isRegularFile)::iterator)
                files.put(data.relativize(path).toString(), Files.readAllBytes(path));
        }
        boolean news = into.isEmpty() || !isSame(into.get(into.size() - 1), files);
        if (news) into.add(files);
    }

    private static boolean isSame(Map<String, byte[]> one, Map<String, byte[]> other) {
        return one.keySet().equals(other.keySet())
                && one.entrySet().stream().allMatch(e -> Arrays.equals(e.getValue(), other.get(e.getKey())));
    }

    @Override
    public void file(Path path, FileChannel channel) throws IOException {
        take();
    }

    @Override
    public void folder(Path folder) throws IOException {
        take();
    }

    /** What may be left, by file, of a crash at any time between begin and end. @param each crashes between two forces */
    List<Map<String, byte[]>> crashes(int each, Random random) {
        List<Map<String, byte[]>> all = new ArrayList<>();
        for (int i = 1; i < pictures.size(); i++)
            for (int crash = 0; crash < each; crash++)
                all.add(mixed(pictures.get(i - 1), pictures.get(i), crash, random));
        return all;
    }

    /** The first crashes are the two pictures themselves. */
    private static Map<String, byte[]> mixed(
            Map<String, byte[]> before, Map<String, byte[]> after, int crash, Random random) {
        Map<String, byte[]> mixed = new TreeMap<>(crash == 1 ? after : before);
        if (crash < 2) return mixed;
        TreeSet<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        for (String name : names) {
            if (random.nextBoolean()) continue;
            byte[] changed = after.get(name);
            if (changed == null) mixed.remove(name);
            else mixed.put(name, mayBeCut(name) ? grown(before.get(name), changed, random) : changed);
        }
        return mixed;
    }

    /** What is written in one go may be there in part. */
    private static boolean mayBeCut(String name) {
        return name.endsWith(LogFiles.LOG_SUFFIX);
    }

    private static byte[] grown(byte @Nullable [] before, byte[] after, Random random) {
        int least = before == null ? 0 : before.length;
        if (least >= after.length || random.nextBoolean()) return after;
        return Arrays.copyOf(after, least + random.nextInt(after.length - least));
    }

    static void write(Map<String, byte[]> files, Path data) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = data.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.write(path, file.getValue());
        }
    }
}
