/**
 * {@code akkord cluster}: a class for each subcommand, about nodes, folders, balance and upgrades. Knows no other
 * command.
 */
@NullMarked
package akkord.sharding.cli.cluster;

import org.jspecify.annotations.NullMarked;
