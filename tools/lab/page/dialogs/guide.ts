/**
 * Explains the symbols on the page.
 *
 * @module
 */
export const GUIDE: readonly (readonly [string, string])[] = [
  [
    'Nodes',
    'Click a node to kill, pause or isolate it, and to read what it is doing. The fill shows the term. The leader has a ★ and a thick outline, a candidate a dashed one. A pre-candidate asks whether it could win, before it begins a term.',
  ],
  [
    'Clients',
    'Type a Redis command such as SET price 5. Your client appears beside its node, and each node shows its own copy of the key. Grey clients are the background load. Their keys begin with _.',
  ],
  ['Ring', 'Remaining election timeout. It restarts with every heartbeat of the leader.'],
  [
    'Messages',
    'Squares contain log entries, open circles are vote requests, small dots are heartbeats. Click a message to read it or to drop it; time stops meanwhile.',
  ],
  ['Links', 'Click a link to cut it, or to lose or delay its messages.'],
  [
    'Logs',
    'A cell shows the term of its entry, and its command. A leader begins its term with a no-op, an entry without a command. Where the logs are equal, … stands for the entries between. Solid cells are committed as far as the node knows, dashed cells are not. A dotted cell differs from the entry of the current leader. Your own commands have a blue frame, and an entry that misled a client is red. The dot is the leader’s matchIndex for this node, the triangle its nextIndex.',
  ],
  [
    'Time line',
    'Thick bars with a term are leaders, thin grey bars candidates, and red bars nodes that are down. Click to go back: the page replays the same events. If you then do something else, the run continues differently.',
  ],
  [
    'Verdict',
    'Clients read and write all the time. After each reply, a checker tests whether one order of all calls explains all replies. It also follows your plain SET, GET and INCR. After any other write it stops judging that key, and says so.',
  ],
  [
    'Keys',
    'As in the terminal: P or Space starts and stops time, . and , go one message forward or back, > goes to the next election, * and % change the speed, K kills the leader, r restarts the selected node, p pauses or resumes it, H heals all links, 1 and 2 answer a scene with yes and no, T opens the scenes, : types a command, Esc leaves the command field and closes panels, ↑ and ↓ move in the list of events. The arrows, + and - work too.',
  ],
];
