// A device's output, and the reasoning and content in an answer's text.
import { fromBase64 } from "../protocol/bytes";

/** In a checkpoint's stream, these characters say what the following text is. */
const REASONING_MARK = "\uFDD0";
const CONTENT_MARK = "\uFDD1";

export interface Parts {
  reasoning: string;
  content: string;
}

export interface Output {
  text: string;
  finish: string;
  cached?: number;
  prefix?: string;
  /** What a checkpoint's parsers make of the text. */
  message?: Parts;
}

export const parseOutput = (base64: string): Output => JSON.parse(new TextDecoder().decode(fromBase64(base64)));

export function partsOf(answer: string): Parts {
  const marked = answer.startsWith("<think>") ? answer.replace("<think>", REASONING_MARK).replace("</think>", CONTENT_MARK) : answer;
  const parts = { reasoning: "", content: "" };
  let current: keyof Parts = "content";
  for (const character of marked) {
    if (character === REASONING_MARK) current = "reasoning";
    else if (character === CONTENT_MARK) current = "content";
    else parts[current] += character;
  }
  return parts;
}

export const answerOf = ({ text, message }: Output): string => (message ? REASONING_MARK + message.reasoning + CONTENT_MARK + message.content : text);

/** A checkpoint's parser may revise what it streamed, so any piece of the raw text is allowed too. */
export function agreesWithStream(output: Output, streamed: string, isCheckpoint: boolean): boolean {
  if (!isCheckpoint) return output.text.startsWith(streamed);
  const [shown, signed] = [partsOf(streamed), partsOf(answerOf(output))];
  return (["reasoning", "content"] as const).every((part) => {
    const piece = shown[part].trimStart();
    return signed[part].trimStart().startsWith(piece) || output.text.includes(piece);
  });
}
