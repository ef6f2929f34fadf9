package akkord.protocol.search;

import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.partition.Sought;
import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The conditions of a search. A record must meet all of them. */
public final class Conditions {

    /** Each option widens the search. */
    public enum Option {
        /** Texts match in upper and lower case. */
        IGNORE_CASE,
        /** Records of aborted transactions are searched, too. */
        INCLUDE_ABORTED
    }

    private final @Nullable ByteString key;
    private final Set<ByteString> amongKeys;
    private final @Nullable ByteString keyPrefix;
    private final List<RecordHeader> headers;
    private final List<SoughtText> texts;
    private final long sinceMillis;
    private final long untilMillis;
    private final boolean ignoresCase;
    private final boolean includesAborted;
    private final @Nullable DecodedForms decoded;

    /**
     * @param key the exact key; null matches any key, or none
     * @param headers each must be present; one without a value matches any value
     * @param texts each must occur in the key or the value, as written or with JSON escapes decoded
     * @param sinceMillis the earliest timestamp
     * @param untilMillis the exclusive upper bound of the timestamps
     */
    public Conditions(
            @Nullable ByteString key,
            @Nullable ByteString keyPrefix,
            List<RecordHeader> headers,
            List<ByteString> texts,
            long sinceMillis,
            long untilMillis,
            Set<Option> options) {
        this.key = key;
        this.amongKeys = Set.of();
        this.keyPrefix = keyPrefix;
        this.headers = List.copyOf(headers);
        this.ignoresCase = options.contains(Option.IGNORE_CASE);
        this.includesAborted = options.contains(Option.INCLUDE_ABORTED);
        this.texts = texts.stream()
                .map(text -> new SoughtText(ignoresCase ? CaseFolding.fold(text) : text))
                .toList();
        this.sinceMillis = sinceMillis;
        this.untilMillis = untilMillis;
        this.decoded = null;
    }

    private Conditions(Conditions same, @Nullable DecodedForms decoded, Set<ByteString> amongKeys) {
        this.amongKeys = amongKeys;
        this.key = same.key;
        this.keyPrefix = same.keyPrefix;
        this.headers = same.headers;
        this.ignoresCase = same.ignoresCase;
        this.includesAborted = same.includesAborted;
        this.texts = same.texts;
        this.sinceMillis = same.sinceMillis;
        this.untilMillis = same.untilMillis;
        this.decoded = decoded;
    }

    /** The same conditions, but a text may also occur in the decoded form of the key or the value. */
    public Conditions alsoIn(DecodedForms forms) {
        return new Conditions(this, forms, amongKeys);
    }

    /** The same conditions, for the records with one of these keys. An empty list allows any key. The keys are sorted, since their hash codes may collide. */
    public Conditions among(List<ByteString> keys) {
        return new Conditions(
                this, decoded, ImmutableSortedSet.copyOf(ByteString.unsignedLexicographicalComparator(), keys));
    }

    boolean includesAborted() {
        return includesAborted;
    }

    Sought sought(boolean isNewestFirst) {
        return new Sought(key == null ? amongKeys : Set.of(key), sinceMillis, untilMillis, isNewestFirst);
    }

    /**
     * Whether a batch may contain a match.
     *
     * @param latestMillis its largest timestamp; negative if unknown
     */
    boolean mayHoldIn(long latestMillis) {
        return latestMillis < 0 || latestMillis >= sinceMillis;
    }

    /** The current record of {@code batch} if it matches; otherwise null. */
    @Nullable
    LogRecord find(BatchReader batch) throws DamagedBatchException, BatchTooLargeException {
        long timestamp = batch.timestampMillis();
        if (timestamp < sinceMillis || timestamp >= untilMillis) return null;
        ByteString itsKey = batch.key();
        if (!isKeyFit(itsKey)) return null;
        ByteString value = batch.value();
        boolean hasTexts = areTextsIn(itsKey, value);
        if (!hasTexts && decoded == null) return null;
        List<RecordHeader> all = batch.headers();
        for (RecordHeader wanted : headers) if (!isIn(all, wanted)) return null;
        if (!hasTexts && decoded != null && !areTextsInDecoded(decoded, itsKey, value, all)) return null;
        return batch.detached(new LogRecord(batch.offset(), timestamp, itsKey, value, all));
    }

    private boolean isKeyFit(@Nullable ByteString its) {
        if (key != null && !key.equals(its)) return false;
        if (!amongKeys.isEmpty() && (its == null || !amongKeys.contains(its))) return false;
        return keyPrefix == null || (its != null && its.startsWith(keyPrefix));
    }

    private boolean areTextsIn(@Nullable ByteString itsKey, @Nullable ByteString value) {
        if (texts.isEmpty()) return true;
        SearchedField inValue = new SearchedField(value, ignoresCase);
        SearchedField inKey = new SearchedField(itsKey, ignoresCase);
        for (SoughtText text : texts) if (!inValue.contains(text) && !inKey.contains(text)) return false;
        return true;
    }

    private boolean areTextsInDecoded(
            DecodedForms forms, @Nullable ByteString itsKey, @Nullable ByteString value, List<RecordHeader> all) {
        ByteString keyJson = itsKey == null ? null : forms.ofKey(itsKey, all);
        ByteString valueJson = value == null ? null : forms.ofValue(value, all);
        if (keyJson == null && valueJson == null) return false;
        return areTextsIn(keyJson == null ? itsKey : keyJson, valueJson == null ? value : valueJson);
    }

    private static boolean isIn(List<RecordHeader> all, RecordHeader wanted) {
        for (RecordHeader header : all)
            if (header.name().equals(wanted.name())
                    && (wanted.value() == null || wanted.value().equals(header.value()))) return true;
        return false;
    }
}
