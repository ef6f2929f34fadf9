package akkord.protocol.iceberg;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of an Iceberg table's files. A name begins with the epoch of the writer that made the file. A metadata file has its version
 * before that, because readers that open a table by its folder take the highest number, or the last name in text order.
 */
public final class TableFileNames {

    public static final String METADATA_ENDING = ".metadata.json";

    private static final Pattern NAME = Pattern.compile("(?:(\\d{10})-)?(\\d{1,18})-.*");

    private TableFileNames() {}

    /** Returns the last part of a URI or key, which is unique. */
    public static String nameOf(String uri) {
        return uri.substring(uri.lastIndexOf('/') + 1);
    }

    /**
     * Returns the name of the next metadata file. Its version is at least the epoch: a deposed writer of release 0.4.0 takes the first
     * number of a name for the epoch, and so deletes no such file.
     *
     * @param previous the URI of the current metadata file; empty for a new table
     */
    public static String nextMetadataFile(String previous, long epoch, UUID id) {
        long version = Math.max(versionOf(previous).orElse(0) + 1, epoch);
        return String.format(Locale.ROOT, "%010d-%010d-%s%s", version, epoch, id, METADATA_ENDING);
    }

    /** Returns empty for other files than metadata files, and for those of release 0.4.0. */
    public static OptionalLong versionOf(String uri) {
        return number(uri, 1);
    }

    /** Returns empty for a file that no writer has made. */
    public static OptionalLong epochOf(String uri) {
        return number(uri, 2);
    }

    private static OptionalLong number(String uri, int group) {
        Matcher name = NAME.matcher(nameOf(uri));
        String digits = name.matches() ? name.group(group) : null;
        return digits == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(digits));
    }
}
