/** {@code akkord topic}: a class for each subcommand. Knows no other command. */
@NullMarked
package akkord.sharding.cli.topic;

import org.jspecify.annotations.NullMarked;
