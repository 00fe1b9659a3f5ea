// The parts of D3 5 that the pages use. Debian has no package of its type declarations.

declare module "d3-selection" {
  export interface Selection {
    append(tag: string): Selection;
    attr(name: string, value: string | number): Selection;
    text(value: string | number): Selection;
    call(behaviour: (selection: Selection) => void): Selection;
    on(type: string, listener: null): Selection;
    selectAll(selector: string): Selection;
    remove(): Selection;
    node(): Element;
  }
  export function select(element: Element): Selection;
  export function create(tag: string): Selection;
  /** The event that is being handled. */
  export const event: MouseEvent & { transform: import("d3-zoom").Transform; sourceEvent: Event | null };
}

declare module "d3-scale" {
  export interface Scale {
    (value: number): number;
    invert(pixel: number): number;
    domain(): number[];
    domain(values: number[]): Scale;
    range(values: number[]): Scale;
    ticks(count: number): number[];
  }
  export function scaleLinear(): Scale;
  export function scaleLog(): Scale;
}

declare module "d3-axis" {
  import { Scale } from "d3-scale";
  import { Selection } from "d3-selection";
  export interface Axis {
    (selection: Selection): void;
    ticks(count: number, format?: string): Axis;
    tickValues(values: number[]): Axis;
    tickFormat(format: (value: number) => string): Axis;
  }
  export function axisTop(scale: Scale): Axis;
  export function axisBottom(scale: Scale): Axis;
  export function axisLeft(scale: Scale): Axis;
}

declare module "d3-zoom" {
  import { Scale } from "d3-scale";
  import { Selection } from "d3-selection";
  export interface Transform {
    rescaleX(scale: Scale): Scale;
  }
  export interface Zoom {
    (selection: Selection): void;
    filter(accepts: () => boolean): Zoom;
    wheelDelta(delta: () => number): Zoom;
    on(type: string, listener: () => void): Zoom;
    transform(selection: Selection, transform: Transform): void;
  }
  export function zoom(): Zoom;
  export const zoomIdentity: Transform;
}
