/** {@code akkord queue}: a class for each subcommand. Knows no other command. */
@NullMarked
package akkord.sharding.cli.queue;

import org.jspecify.annotations.NullMarked;
