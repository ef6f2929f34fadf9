package akkord.actors.group.core;

/**
 * How a closed connection affects the sessions of the members that used it.
 *
 * @param count whether a closed connection shortens sessions at all
 * @param graceMillisMin the minimum time that such a member has to send another request
 */
public record ClosedConnectionLimits(boolean count, long graceMillisMin) {}
