/** {@code akkord group}: a class for each subcommand. Reading as a member of a group is in {@code consume}. */
@NullMarked
package akkord.sharding.cli.group;

import org.jspecify.annotations.NullMarked;
