package akkord.actors.tier;

import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;

/** The persisted events of a catalog. */
public sealed interface CatalogEvent extends CatalogMessage {

    record Attached(int leaderEpoch) implements CatalogEvent {}

    record Changed(CatalogChange change) implements CatalogEvent {}

    record Forgotten() implements CatalogEvent {}

    /** The keeper is idle. This event triggers a snapshot, which takes far less of the journal's memory than the events. */
    record Parked() implements CatalogEvent {}

    /** Replaces all earlier events. */
    record Snapshot(Catalog catalog) implements CatalogMessage {}
}
