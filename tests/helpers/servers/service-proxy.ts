/** A program that answers `echo` itself, `ping` after a request to n1, and everything else after a request to the service lin-kv. */
import { createInterface } from 'node:readline';

interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly node_id?: string;
}

let me = '';
let lastId = 0;
const waiting = new Map<number, { readonly src: string; readonly msg_id: number | undefined }>();
const send = (dest: string, body: object): void =>
  void process.stdout.write(`${JSON.stringify({ src: me, dest, body })}\n`);

createInterface({ input: process.stdin }).on('line', line => {
  const { src, body } = JSON.parse(line) as { readonly src: string; readonly body: Body };
  me = body.node_id ?? me;
  if (body.in_reply_to !== undefined) {
    const asked = waiting.get(body.in_reply_to);
    if (asked !== undefined) send(asked.src, { ...body, in_reply_to: asked.msg_id });
  } else if (['init', 'echo'].includes(body.type) || src.startsWith('n')) {
    send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
  } else {
    waiting.set(++lastId, { src, msg_id: body.msg_id });
    send(body.type === 'ping' ? 'n1' : 'lin-kv', { ...body, msg_id: lastId });
  }
});
