package akkord.persistence.tier.core;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's claim to its folder in the store. The controller renews it regularly: first in the journal, and then as the name of
 * an empty object. A cluster that was started from copied disks has the same id, but soon another claim, and another store has none.
 *
 * @param number counts the renewals
 * @param random tells apart the claims of two clusters with the same number
 */
public record StoreClaim(long number, long random) {

    /** Before the first claim. */
    public static final StoreClaim NONE = new StoreClaim(0, 0);

    private static final Pattern NAME = Pattern.compile("00(\\d{18})-([0-9a-f]{16})");

    /** The result of comparing the journal's claim with the store's. */
    public enum Standing {
        /** The store has the journal's claim. */
        HELD,
        /** The store has the previous claim, and the controller is about to write this one. */
        RENEWING,
        /** No claim has reached the store yet. */
        UNCLAIMED,
        /** The store has no recent claim: it is not the one that the cluster uses. */
        OTHER_STORE,
        /** Another cluster with the same id has renewed the claim. */
        OTHER_CLUSTER
    }

    /** Null if that is not the name of a claim. */
    public static @Nullable StoreClaim parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new StoreClaim(Long.parseLong(parts.group(1)), Long.parseUnsignedLong(parts.group(2), 16))
                : null;
    }

    public String name() {
        return String.format(Locale.ROOT, "%020d-%016x", number, random);
    }

    /**
     * Of two clusters that renew at the same time, the one with the larger random number keeps the folder.
     *
     * @param stored the store's claims, listed while the journal had this one
     */
    public Standing among(Collection<StoreClaim> stored) {
        StoreClaim latest = stored.stream()
                .max(Comparator.comparingLong(StoreClaim::number).thenComparingLong(StoreClaim::random))
                .orElse(null);
        if (latest == null) return number <= 1 ? Standing.UNCLAIMED : Standing.OTHER_STORE;
        if (latest.equals(this)) return Standing.HELD;
        if (latest.number >= number) return Standing.OTHER_CLUSTER;
        return latest.number == number - 1 ? Standing.RENEWING : Standing.OTHER_STORE;
    }

    /** The previous claim stays, so that a listing during a renewal finds one. */
    public boolean supersedes(StoreClaim other) {
        return other.number < number - 1;
    }
}
