import { it } from 'vitest';
import { CHAPTERS } from './readCourse.ts';
import { estimateLessonMs } from '../../../../src/lab/lessons/timing.ts';
it('x',()=>{console.log(CHAPTERS.map(c=>c.minutes+': '+c.lessons.map(l=>estimateLessonMs(l.lesson)/1000).join(' ')).join('\n'))});
