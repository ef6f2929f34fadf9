/** {@code akkord transaction}: a class for each subcommand. Writing in a transaction is in {@code produce}. */
@NullMarked
package akkord.sharding.cli.transaction;

import org.jspecify.annotations.NullMarked;
