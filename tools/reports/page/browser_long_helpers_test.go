package page_test

// pan scrolls sideways before each of 60 frames, and returns the frame rate.
func (b *tab) pan() float64 {
	b.t.Helper()
	return ask[float64](b, `new Promise((done) => {
	  const lanes = document.getElementById("lanes"), frames = 60;
	  let n = 0, began = 0;
	  const frame = (now) => {
	    if (n === 0) began = now;
	    if (n++ === frames) return done((1000 * frames) / (now - began));
	    lanes.dispatchEvent(new WheelEvent("wheel", { deltaX: n %% 20 < 10 ? 9 : -6, cancelable: true }));
	    requestAnimationFrame(frame);
	  };
	  requestAnimationFrame(frame);
	})`)
}
