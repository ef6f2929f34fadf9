package akkord.actors.share;

import akkord.protocol.share.DeadLetters.Copied;

/**
 * The result of copying dead letters.
 *
 * @param copy the number of the copy request
 */
record LettersCopied(int copy, Copied copied) {}
