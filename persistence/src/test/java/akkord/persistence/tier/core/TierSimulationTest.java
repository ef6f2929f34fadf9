package akkord.persistence.tier.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.LogReader.StoredFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link TierSimulation} with the real rules, and with faults that other systems have had. {@code -Dakkord.tiers.seed=N} repeats
 * a history, {@code -Dakkord.tiers.seeds=N} runs more of them.
 */
class TierSimulationTest {

    private static final int SEEDS = Integer.getInteger("akkord.tiers.seeds", 1_500);
    private static final int SEEDS_FOR_A_FAULT = 5_000;

    @Test
    void thePromisesHoldInEveryHistory() {
        Long only = Long.getLong("akkord.tiers.seed");
        for (long seed = only == null ? 0 : only; seed < (only == null ? SEEDS : only + 1); seed++) {
            try {
                new TierSimulation(seed, simulation -> TierRules.STANDARD).run();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("-Dakkord.tiers.seed=" + seed + ": " + broken.getMessage(), broken);
            }
        }
    }

    private static void finds(String violation, Function<TierSimulation, TierRules> faulty) {
        for (long seed = 0; seed < SEEDS_FOR_A_FAULT; seed++) {
            try {
                new TierSimulation(seed, faulty).run();
            } catch (AssertionError found) {
                if (!found.getMessage().contains(violation)) continue;
                new TierSimulation(seed, simulation -> TierRules.STANDARD).run();
                return;
            }
        }
        throw new AssertionError("no history shows that " + violation);
    }

    @Test
    void deletingALocalSegmentBeforeTheJournalListsItLosesRecords() {
        finds("a record is lost", simulation -> new TierRules() {
            @Override
            long localStart(Catalog catalog, LocalLog log, TopicSettings.Tiering settings, long nowMillis) {
                long listed = super.localStart(catalog, log, settings, nowMillis);
                return log.closedSegments(listed).stream()
                        .limit(1)
                        .mapToLong(StoredFile::endOffset)
                        .findAny()
                        .orElse(listed);
            }
        });
    }

    /** KAFKA-20732. */
    @Test
    void countingRecordsInBothTiersTwiceLosesRecords() {
        finds("a record is lost", simulation -> new TierRules() {
            @Override
            long totalBytes(Catalog catalog, LocalLog log) {
                return catalog.segments().bytes() + log.bytesFrom(log.startOffset());
            }
        });
    }

    /** KAFKA-17062. */
    @Test
    void countingFailedUploadsLosesRecords() {
        finds("a record is lost", simulation -> new TierRules() {
            @Override
            long totalBytes(Catalog catalog, LocalLog log) {
                return super.totalBytes(catalog, log) + simulation.orphanBytes();
            }
        });
    }

    /** KAFKA-15351. */
    @Test
    void keepingTheLogStartOfAnotherHistoryLosesRecords() {
        finds("a record is lost", simulation -> new TierRules() {
            @Override
            long validStart(Catalog catalog, LocalLog log) {
                return Math.min(catalog.startOffset(), log.endOffset());
            }
        });
    }

    /** KAFKA-16890. */
    @Test
    void uploadingANewLeadersSegmentsWholeMakesThemOverlap() {
        finds("overlap", simulation -> new TierRules() {
            @Override
            long uploadFrom(Catalog catalog, LocalLog log) {
                Long roll = ((SimulatedReplica) log).rolls.floor(catalog.endOffset());
                return Math.max(roll == null ? 0 : roll, log.startOffset());
            }
        });
    }

    /** KAFKA-15241. */
    @Test
    void keepingTheSegmentsOfAnotherHistoryMakesTheTiersDiverge() {
        finds("the tiers have diverged", simulation -> new TierRules() {
            @Override
            boolean isInHistory(RemoteSegment segment, LocalLog log) {
                return segment.endOffset() <= log.endOffset();
            }
        });
    }

    /** redpanda#9618. */
    @Test
    void addingAnUploadAgainAfterALostResponseListsItTwice() {
        finds("overlap", simulation -> new TierRules() {
            @Override
            boolean isUnlisted(Catalog catalog, RemoteSegment upload) {
                return true;
            }
        });
    }

    /** KAFKA-19952. */
    @Test
    void expiringOnlyUploadedSegmentsFillsTheDisks() {
        finds("exceeds retention while the store is away", simulation -> new TierRules() {
            @Override
            List<StoredFile> expirableLocally(Catalog catalog, LocalLog log) {
                return List.of();
            }
        });
    }

    @Test
    void aFollowerThatLacksDroppedSegmentsMustNotJoin() {
        finds("an in-sync replica has deleted", simulation -> {
            simulation.comparesFollowers = false;
            return TierRules.STANDARD;
        });
    }

    /** redpanda#8959. Every history of the simulator also ends with this check. */
    @Test
    void aNewLeaderWritesTheManifestThatACrashHasLeftOut() {
        SimulatedReplica log = new SimulatedReplica();
        log.history.add(new SimulatedReplica.Entry(0, 0));
        RemoteSegment segment = new RemoteSegment(0, 1, 0, 1, 0, 0, 0, 0, 0);
        Catalog listed = Catalog.EMPTY
                .attached(0)
                .changed(CatalogChange.add(Catalog.EMPTY, SegmentList.of(segment)))
                .attached(1);
        TierCore core = new TierCore(new TierTimes(1, 100, 100, 100));
        TopicSettings settings =
                TopicConfigSchema.resolve(Map.of("remote.storage.enable", "true"), BrokerSettings.DEFAULTS);

        assertThat(core.next(log, settings, 0)).containsExactly(new TierEffect.Attach());
        core.on(new TierEvent.Attached(listed), 0);

        assertThat(core.next(log, settings, 0)).contains(new TierEffect.Tidy(listed, 0, false, Set.of()));
    }
}
