package page_test

import (
	"strings"

	"github.com/chromedp/chromedp"
)

// read opens a report and waits until its diagram is drawn.
func (b *tab) read(address string) {
	b.t.Helper()
	file, _, _ := strings.Cut(address, "#")
	b.visit("about:blank", "about:blank") // changing only the fragment would not reload the page
	b.visit(address, file)
	b.do(chromedp.WaitReady(chromedp.CSS("body[data-ready=yes]")))
	b.settle()
}

// red counts the pixels of the diagram that have the colour of violations.
func (b *tab) red() int {
	b.t.Helper()
	b.settle()
	return ask[int](b, `(() => {
	  const cv = document.getElementById("canvas"), copy = document.createElement("canvas");
	  copy.width = cv.width;
	  copy.height = cv.height + 1;
	  const cx = copy.getContext("2d", { willReadFrequently: true });
	  cx.drawImage(cv, 0, 1);
	  cx.fillStyle = getComputedStyle(document.documentElement).getPropertyValue("--bad");
	  cx.fillRect(0, 0, 1, 1);
	  const px = cx.getImageData(0, 0, copy.width, copy.height).data;
	  let n = 0;
	  for (let i = 4 * copy.width; i < px.length; i += 4) if (px[i] === px[0] && px[i + 1] === px[1] && px[i + 2] === px[2]) n++;
	  return n;
	})()`)
}

// drawn returns the visible range of the diagram, as printed beside the buttons.
func (b *tab) drawn() string {
	b.t.Helper()
	b.settle()
	return b.text("range")
}

// text returns the text of an element.
func (b *tab) text(id string) string {
	b.t.Helper()
	return ask[string](b, `document.getElementById(%q).textContent`, id)
}

// inWindow reports whether an element is visible without scrolling.
func (b *tab) inWindow(id string) bool {
	b.t.Helper()
	return ask[bool](b, `new Promise((done) => new IntersectionObserver((seen) => done(seen[0].isIntersecting)).observe(document.getElementById(%q)))`, id)
}
