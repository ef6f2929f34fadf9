package akkord.actors.share;

import akkord.actors.share.core.ShareEffect;
import akkord.protocol.share.DelayedRecords;

/** A keeper's message to itself: the result of a scan for delayed records. */
record DelaysScanned(ShareEffect.ScanDelays scan, DelayedRecords.Scan result) {}
